import { virtualPort } from "@drover/lib/ports";
import type { Outputs } from "../../../cli/pulumi/state";
import { openPorts } from "../../../templates/firewall/open-ports";
import { needsMonitoring, rowOf } from "../../../templates/firewall/test/port-rows";
import { onMachine } from "./machine";
import { ensure, until } from "./until";

export interface Listening {
  machine: "core" | "slave";
  address: string;
  /** "22" or "53/udp" */
  port: string;
}

/** A machine's listening ports, except those on loopback. */
async function portsOf(
  stack: string,
  outputs: Outputs,
  { hostname, role, address }: Outputs["machines"][number],
): Promise<Listening[]> {
  // The port guard's listeners exist only for a minute after a brick has restarted.
  const command = "sudo ss -Hltunp | grep -v systemd-socket";
  const sockets = (await onMachine(stack, outputs, hostname, command)).trim().split("\n");
  const ports = sockets.flatMap((line) => {
    const [protocol, , , , local = ""] = line.split(/\s+/);
    const [, host = "", port = ""] = /^(.*):(\d+)$/.exec(local) ?? [];
    return /^(127\.|\[::1\])/.test(host) ? [] : [protocol === "udp" ? `${port}/udp` : port];
  });
  return [...new Set(ports)].map((port) => ({ machine: role, address, port }));
}

/** The listening ports of all machines. */
export async function listeningPorts(stack: string, outputs: Outputs): Promise<Listening[]> {
  return (await Promise.all(outputs.machines.map((machine) => portsOf(stack, outputs, machine)))).flat();
}

/** Fails unless the listening ports are exactly the documented ones. */
export async function expectDocumentedPorts(stack: string, outputs: Outputs): Promise<void> {
  // HAProxy opens these only while an app has a virtual address.
  const optional = rowOf("slave", String(virtualPort));
  const table = openPorts
    .filter((row) => !needsMonitoring(row) && row !== optional)
    .map(({ machine, port }) => `${machine} ${port}`)
    .sort();
  // An outgoing DNS query briefly opens an extra socket.
  await until("the ports of the table", 60, async () => {
    const found = (await listeningPorts(stack, outputs))
      .filter(({ machine, port }) => rowOf(machine, port) !== optional)
      .map(({ machine, port }) => `${machine} ${rowOf(machine, port)?.port ?? port}`);
    const ports = [...new Set(found)].sort();
    ensure(ports.join() === table.join(), ports);
    return true;
  });
}
