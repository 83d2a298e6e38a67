import { isIPv4 } from "node:net";
import type { Workload, WorkloadTask } from "./types";

/** An app port that can be proxied. */
export interface AppPort {
  /** The index among all ports of the app. */
  index: number;
  servicePort: number;
  /** Undefined where tasks are reached through a port of their host. */
  containerPort?: number;
}

/** The app's TCP ports. Those for UDP are not proxied. */
export function tcpPorts(app: Workload): AppPort[] {
  const modes = new Set(app.networks.map((network) => network.mode));
  const isHost = modes.size === 0 || modes.has("host");
  const all = isHost
    ? (app.portDefinitions ?? []).map(({ port, protocol }, index) => ({ index, servicePort: port, protocol }))
    : (app.container?.portMappings ?? []).map(({ servicePort, protocol, containerPort }, index) => ({
        ...{ index, servicePort, protocol },
        ...(modes.has("container") ? { containerPort } : {}),
      }));
  return all.filter((port) => port.protocol !== "udp");
}

/** The fixed host ports that this app uses on any host. No proxy may listen on them. */
export function fixedHostPorts(app: Workload): number[] {
  const mapped = (app.container?.portMappings ?? []).map((mapping) => mapping.hostPort ?? 0);
  const defined = app.requirePorts ? (app.portDefinitions ?? []).map((definition) => definition.port) : [];
  return [...mapped, ...defined].filter((port) => port > 0);
}

/**
 * A task's address and port for an app port; undefined if unknown.
 * @param addressOf resolves a host name, because HAProxy is given only IP addresses
 */
export function endpoint(
  task: WorkloadTask,
  port: AppPort,
  addressOf: (host: string) => string | undefined,
): { address: string; port: number } | undefined {
  const own = port.containerPort !== undefined;
  const host = own ? task.ipAddresses.find((ip) => ip.protocol === "IPv4")?.ipAddress : task.host;
  const address = host && (isIPv4(host) ? host : addressOf(host));
  const number = own ? port.containerPort : task.ports[port.index];
  return address && number ? { address, port: number } : undefined;
}
