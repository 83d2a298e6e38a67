import type { SshTarget } from "@drover/lib/ssh/connection";

/** The command that shows a core service's container log. */
export function coreLogCommand({ stack, hostname }: Pick<SshTarget, "stack" | "hostname">, container: string): string {
  return `drover ssh ${stack}/${hostname} docker logs --tail 50 ${container}`;
}

/** The command that shows a slave service's journal. Its container is removed as soon as it fails. */
export function slaveLogCommand({ stack, hostname }: Pick<SshTarget, "stack" | "hostname">, unit: string): string {
  return `drover ssh ${stack}/${hostname} sudo journalctl -n 50 -u ${unit}`;
}
