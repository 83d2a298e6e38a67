import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { ConfigurationError, type Environment, type PlannedMachine } from "../../../stacks/environment";
import { invalidSetting } from "../../../stacks/invalid-setting";
import { knownHosts } from "../../machines/ssh-options";
import { sectionOf } from "../settings";

/**
 * The owner's SSH login to an existing server.
 * @throws ConfigurationError when the key cannot be read
 */
export function ownLogin(environment: Environment, { hostname, address }: PlannedMachine): SshTarget {
  const { name } = environment;
  const { user, key } = sectionOf(environment, "ownMachines");
  let privateKey: string;
  try {
    privateKey = readFileSync(key.replace(/^~(?=\/)/, homedir()), "utf8");
  } catch (error) {
    const advice = `it must be a file with a private key; ${(error as Error).message}`;
    throw new ConfigurationError(name, [invalidSetting("ownMachines.key", key, advice)]);
  }
  // The machine's instance id is known only after the first login, so the alias has its address.
  const hostKeyAlias = `${hostname}.${address}`;
  return { hostname, stack: name, address, user, privateKey, hostKeyAlias, knownHostsFile: knownHosts(name) };
}
