import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import type { SshTarget } from "../../../operations/ssh/connection";
import { ConfigurationError, type Environment, type PlannedMachine } from "../../../stacks/environment";
import { refused } from "../../../stacks/refused";
import { knownHosts } from "../../machines/ssh-options";
import { sectionOf } from "../settings";

/**
 * How the owner of a machine logs in to it.
 * @throws ConfigurationError when the key cannot be read
 */
export function ownLogin(environment: Environment, { hostname, address }: PlannedMachine): SshTarget {
  const { name } = environment;
  const { user, key } = sectionOf(environment, "ownMachines");
  let privateKey: string;
  try {
    privateKey = readFileSync(key.replace(/^~(?=\/)/, homedir()), "utf8");
  } catch (error) {
    const advice = `it must be: a file with a private key; ${(error as Error).message}`;
    throw new ConfigurationError(name, [refused("ownMachines.key", key, advice)]);
  }
  // Which set-up of the machine this is, is only known once somebody has logged in.
  const hostKeyAlias = `${hostname}.${address}`;
  return { hostname, stack: name, address, user, privateKey, hostKeyAlias, knownHostsFile: knownHosts(name) };
}
