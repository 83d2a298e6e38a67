import * as ports from "@drover/lib/ports";
import { type OpenPort, openPorts } from "../open-ports";

/** The row for a machine's port, such as "22" or "53/udp". */
export function rowOf(machine: string, port: string): OpenPort | undefined {
  return openPorts.find((row) => {
    const [first, last] = row.port.split("-").map(Number);
    return (
      row.machine === machine && (row.port === port || (last && Number(port) >= Number(first) && Number(port) <= last))
    );
  });
}

/**
 * Whether a port is open only with `drover:monitoring`. The firewall always covers it, so that switching monitoring
 * reloads no firewall.
 */
export function needsMonitoring({ port }: OpenPort): boolean {
  const number = Number.parseInt(port, 10);
  return number >= ports.prometheusPort && number <= ports.haproxyMetricsPort;
}
