import type { Credentials } from "../credentials";
import { chronosPort, edgePort, marathonPort, mesosAgentPort, mesosMasterPort } from "../ports";
import type { SshConnection } from "../ssh/connection";
import { machineTimeout } from "../ssh/timeouts";

/**
 * The operator credentials of a cluster with `drover:internalAuth`. They are stored on the core machines, so anyone with SSH
 * access gets the current ones, even when the Pulumi state is older.
 */
export interface Keyring {
  /** The first is in use. */
  core: Credentials[];
  visitor: Credentials;
}

/** The path on each core machine. */
export const keyringFile = "/etc/drover/keyring.json";

const readTimeoutMs = 30_000;

/** Undefined without internal authentication. */
export async function readKeyring(core: SshConnection): Promise<Keyring | undefined> {
  const text = await core.exec(`[ ! -e ${keyringFile} ] || sudo cat ${keyringFile}`, machineTimeout(readTimeoutMs));
  return text === "" ? undefined : (JSON.parse(text) as Keyring);
}

/** The credentials for a port. Services on slaves never receive the core's password, and apps receive none. */
export function credentialsAt(port: number, keyring: Keyring | undefined): Credentials | undefined {
  if ([mesosMasterPort, marathonPort, chronosPort].includes(port)) return keyring?.core[0];
  return [mesosAgentPort, edgePort].includes(port) ? keyring?.visitor : undefined;
}
