import { type ConfigPart, reload } from "./config";

/** The SSH account for operators and Drover. Key authentication only. */
export const adminUser = "drover";

export const adminHome = `/home/${adminUser}`;

export const sshdConfigFile = "/etc/ssh/sshd_config.d/50-drover.conf";

/** Drover checks each core service over a separate connection. */
export const sshdLimits = "MaxStartups 64\nMaxSessions 64\n";

const loginRules = `PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin no
X11Forwarding no
AllowUsers ${adminUser}
`;

/** @param hasOtherUsers on an existing server, whose other logins are left to its owner */
export function sshServer(hasOtherUsers = false): ConfigPart {
  const content = `${hasOtherUsers ? "" : loginRules}${sshdLimits}`;
  return { name: "ssh", files: [{ path: sshdConfigFile, content }], onChange: reload("ssh.service") };
}

/** The name of the part that a rotation changes on every machine. */
export const accessPart = "access";

/** @param keys the cluster's public SSH keys, one per line. sshd reads them at each login. */
export function authorizedKeys(keys: string): ConfigPart {
  const owner = `${adminUser}:${adminUser}`;
  return {
    name: accessPart,
    files: [{ path: `${adminHome}/.ssh/authorized_keys`, content: `${keys}\n`, permissions: "0600", owner }],
    // Keys in the wrong folder would lock everyone out at the end of a rotation.
    prepare: `[ ~${adminUser} -ef ${adminHome} ] || { echo "link ${adminHome} to the home folder of ${adminUser}"; exit 1; }`,
  };
}
