import type { Credentials } from "@drover/lib/credentials";
import { chronosPort, edgePort, marathonPort, mesosAgentPort, mesosMasterPort } from "@drover/lib/ports";
import type { SshConnection } from "../ssh/connection";

/**
 * The passwords of who runs a cluster with `drover:internalAuth`. Core machines have them, so that whoever may log in there
 * has those that hold now, whatever an older state says.
 */
export interface Keyring {
  /** The first is in use. */
  core: Credentials[];
  visitor: Credentials;
}

/** On each core machine. */
export const keyringFile = "/etc/drover/keyring.json";

const readLimitMs = 30_000;

/** Undefined where services ask for no password. */
export async function readKeyring(core: SshConnection): Promise<Keyring | undefined> {
  const text = await core.exec(`[ ! -e ${keyringFile} ] || sudo cat ${keyringFile}`, readLimitMs);
  return text === "" ? undefined : (JSON.parse(text) as Keyring);
}

/** What is shown at a port: to what runs on slaves never the password of the core, and to apps none at all. */
export function credentialsAt(port: number, keyring: Keyring | undefined): Credentials | undefined {
  if ([mesosMasterPort, marathonPort, chronosPort].includes(port)) return keyring?.core[0];
  return [mesosAgentPort, edgePort].includes(port) ? keyring?.visitor : undefined;
}
