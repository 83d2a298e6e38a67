import { volumesPort } from "@drover/lib/ports";
import type { SshConnection } from "@drover/lib/ssh/connection";
import type { Login } from "../cluster/ssh-targets";
import type { Finding } from "../terminal/format";

/**
 * Warns of slaves whose volume driver does not run. Their agents work, so nothing else shows it until a task needs a volume.
 * Other checks report slaves that do not respond at all.
 */
export async function driverFindings(
  stack: string,
  slaves: readonly Login[],
  core: Pick<SshConnection, "dial">,
  timeoutMs: number,
): Promise<Finding[]> {
  const probes = slaves.map(({ hostname, address }) =>
    core.dial(address, volumesPort, timeoutMs).then(
      (tunnel) => void tunnel.destroy(),
      ({ cause }: Error) => String(cause).includes("Connection refused") && hostname,
    ),
  );
  const stopped = (await Promise.all(probes)).filter(Boolean);
  if (stopped.length === 0) return [];
  const text = `cannot be mounted on ${stopped.join(", ")}, where the volume driver is not running. For the cause, run: drover logs -e ${stack} volumes`;
  return [{ what: "block volumes", ok: true, isWarning: true, text }];
}
