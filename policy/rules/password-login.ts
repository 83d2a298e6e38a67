import { configurationOf } from "../model/files";
import { machineOf } from "../model/machine";
import { accounts } from "../model/user-data";
import type { ResourceRule } from "../rule";

export const passwordLogin: ResourceRule = {
  name: "password-login",
  description: "SSH password login is disabled.",
  level: "mandatory",
  resource(resource, { environment }) {
    const machine = machineOf(resource, environment);
    const found: string[] = [];
    const wrong = (what: string) =>
      found.push(`${resource.name} allows login by password (${what}): allow only SSH keys`);
    if (machine?.cloudLogin.password) wrong("enabled in its cloud settings");
    if (machine?.userData) {
      const { config } = machine.userData;
      if (config.ssh_pwauth === true) wrong("ssh_pwauth");
      if (config.chpasswd !== undefined || config.password !== undefined) wrong("a password in the user data");
      for (const account of accounts(machine.userData)) {
        const hasPassword = ["passwd", "hashed_passwd", "plain_text_passwd"].some((key) => account[key] !== undefined);
        if (account.lock_passwd === false || hasPassword) wrong(`account ${String(account.name)}`);
      }
    }
    const sshd = (configurationOf(resource) ?? machine?.userData)?.files.find(
      ({ path, content }) => /sshd_config/.test(path) && /^\s*PasswordAuthentication\s+yes/im.test(content),
    );
    if (sshd) wrong(sshd.path);
    return found;
  },
};
