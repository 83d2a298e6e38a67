import { setTimeout as delay } from "node:timers/promises";
import type { Dial } from "@drover/lib/http/tunnel";
import { volumesPort } from "@drover/lib/ports";
import { TunnelRefused } from "@drover/lib/ssh/connection";
import type { Login } from "../cluster/ssh-targets";
import type { Finding } from "../terminal/format";

/**
 * Warns of slaves whose volume driver does not run. Their agents work, so nothing else shows it until a task needs a volume.
 * Other checks report machines that do not respond at all.
 * @param deadline in milliseconds since the epoch
 */
export async function driverFindings(
  stack: string,
  slaves: readonly Login[],
  dial: Dial,
  deadline: number,
): Promise<Finding[]> {
  if (Date.now() >= deadline) return [];
  const stopped: string[] = [];
  const probe = async ({ hostname, address }: Login) => {
    try {
      (await dial(address, volumesPort)).destroy();
    } catch (error) {
      if (error instanceof TunnelRefused) stopped.push(hostname);
    }
  };
  await Promise.race([Promise.all(slaves.map(probe)), delay(deadline - Date.now(), undefined, { ref: false })]);
  if (stopped.length === 0) return [];
  const text = `cannot be mounted on ${stopped.sort().join(", ")}, where the volume driver does not respond. For the cause, run: drover logs -e ${stack} volumes`;
  return [{ what: "block volumes", ok: true, isWarning: true, text }];
}
