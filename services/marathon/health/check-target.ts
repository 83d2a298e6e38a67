import type { Instance } from "@drover/lib/marathon/model/instance";
import { listeningPort } from "@drover/lib/marathon/model/ports";
import type { AppDefinition, HealthCheck } from "@drover/lib/marathon/types";

export interface Target {
  host: string;
  port: number;
}

/** The address of a task's port: the agent's host port, or else the container's IP. Undefined until that IP is known. */
export function portTarget(app: AppDefinition, instance: Instance, index: number): Target | undefined {
  const hostPort = instance.hostPorts[index];
  if (typeof hostPort === "number") return { host: instance.host, port: hostPort };
  const containerPort = listeningPort(app, instance.hostPorts, index);
  const address = instance.ipAddresses[0]?.ipAddress;
  return address === undefined ? undefined : { host: address, port: containerPort };
}

/** The address that the leader probes for a health check. */
export function checkTarget(app: AppDefinition, instance: Instance, check: HealthCheck): Target | undefined {
  if (check.port === undefined) return portTarget(app, instance, check.portIndex ?? 0);
  const isOnAgent = instance.hostPorts.some((port) => port !== null) || app.networks[0]?.mode === "host";
  const host = isOnAgent ? instance.host : instance.ipAddresses[0]?.ipAddress;
  return host === undefined ? undefined : { host, port: check.port };
}

export function urlOf(scheme: "HTTP" | "HTTPS", { host, port }: Target, path: string): string {
  const address = host.includes(":") ? `[${host}]` : host;
  return `${scheme.toLowerCase()}://${address}:${port}${path.startsWith("/") ? path : `/${path}`}`;
}
