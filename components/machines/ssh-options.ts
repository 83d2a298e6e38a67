import { join } from "node:path";
import { scaledTimeout } from "@drover/lib/ready-timeout";
import { hostKeyAlias } from "@drover/lib/ssh/known-hosts";
import { adminUser } from "../../templates/machine/ssh";
import { stateFolder } from "../build-record";

/** The SSH files of all stacks. The path is relative, so that no host-specific path gets into the state. */
export const sshFolder = join(stateFolder, "ssh");

/** A stack's private key. OpenSSH reads keys only from files. */
export function keyFile(stack: string): string {
  return join(sshFolder, stack);
}

/** Host keys of a stack's machines, by alias; the provider and OpenSSH share the file. */
export function knownHosts(stack: string): string {
  return join(sshFolder, `${stack}.known_hosts`);
}

/** What `ssh` needs to reach a machine. */
export interface SshLogin {
  /** Path of the private key. */
  key: string;
  stack: string;
  hostname: string;
  instance: string;
  /** The jump host. */
  jump?: { hostname: string; address: string; instance: string };
  /** The base of relative paths. Default: the working directory. */
  root?: string;
  /** `drover:readyTimeoutSeconds`. */
  readyTimeoutSeconds?: number;
}

/** The `ssh` options for a machine. A jump uses ProxyCommand, because ProxyJump does not pass options on. */
export function sshArgs(login: SshLogin): string[] {
  const { key, stack, root = "", jump, readyTimeoutSeconds = 0 } = login;
  const loginSeconds = Math.max(30, scaledTimeout(10, readyTimeoutSeconds));
  const options = {
    BatchMode: "yes",
    IdentitiesOnly: "yes",
    // Covers the key exchange too, which takes many seconds on a busy host.
    ConnectTimeout: String(jump ? 2 * loginSeconds : loginSeconds),
    ServerAliveInterval: String(Math.ceil(loginSeconds / 6)),
    StrictHostKeyChecking: "accept-new",
    HashKnownHosts: "no",
    UserKnownHostsFile: join(root, knownHosts(stack)),
    // Only the stack's own pins count, whatever the user's or the system's ssh_config says.
    GlobalKnownHostsFile: "/dev/null",
    UpdateHostKeys: "no",
    VerifyHostKeyDNS: "no",
    // A recreated machine has the old address and a new key.
    CheckHostIP: "no",
    HostKeyAlias: hostKeyAlias(login.hostname, login.instance),
    LogLevel: "ERROR",
  };
  const args = ["-i", key, ...Object.entries(options).flatMap(([name, value]) => ["-o", `${name}=${value}`])];
  if (!jump) return args;
  const through = sshArgs({ key, stack, root, readyTimeoutSeconds, hostname: jump.hostname, instance: jump.instance });
  const command = ["ssh", "-F", "none", ...through, "-W", "%h:%p", `${adminUser}@${jump.address}`];
  return [...args, "-o", `ProxyCommand=${command.map(quoted).join(" ")}`];
}

/** Quotes a word of a ProxyCommand, which runs in a shell. */
function quoted(word: string): string {
  return /^[A-Za-z0-9_@%:=,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
