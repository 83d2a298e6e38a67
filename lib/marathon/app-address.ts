import { appHostName } from "./app-host-name";
import type { App } from "./types";

/** Whether a port is not HTTP: its label says so, or the app has a TCP health check and no virtual host. */
function isPlainTcp({ labels, healthChecks }: App, index: number): boolean {
  const mode = labels[`HAPROXY_${index}_MODE`];
  if (mode) return mode === "tcp";
  return !labels[`HAPROXY_${index}_VHOST`] && healthChecks.some(({ protocol }) => /^(MESOS_)?TCP$/.test(protocol));
}

/** An app's service ports, by port index. */
export function servicePorts(app: App): { servicePort: number; protocol: string }[] {
  const isOnHost = app.networks.every(({ mode }) => mode === "host");
  return isOnHost
    ? (app.portDefinitions ?? []).map(({ port, protocol }) => ({ servicePort: port, protocol }))
    : (app.container?.portMappings ?? []);
}

/** Whether the ingress proxy serves an app. */
function isPublic({ labels }: App): boolean {
  const groups = labels.HAPROXY_GROUP?.split(",").map((group) => group.trim()) ?? ["*"];
  return groups.includes("*") || groups.includes("external");
}

/** How a service port is printed. */
export const portAddress = (port: number): string => `port ${port} of every slave`;

/**
 * The address that an app's definition asks for; undefined if it has no port. It may not be served: use `readRoutes`,
 * which falls back to this only for a cluster that does not report its routes.
 */
export function appAddress(app: App, publicUrl: string): string | undefined {
  const ports = servicePorts(app);
  const index = ports.findIndex(({ protocol }) => protocol !== "udp");
  const port = ports[index];
  if (!port) return undefined;
  if (!isPublic(app) || isPlainTcp(app, index)) return portAddress(port.servicePort);
  const url = new URL(publicUrl);
  url.hostname = appHostName(app.id, url.hostname);
  return url.origin;
}

/** The additional URLs from an app's `HAPROXY_<n>_VHOST` labels. */
export function furtherAddresses(app: App, publicUrl: string): string[] {
  if (!isPublic(app)) return [];
  const { port } = new URL(publicUrl);
  const names = Object.entries(app.labels).flatMap(([label, value]) =>
    /^HAPROXY_\d+_VHOST$/.test(label) ? value.split(",") : [],
  );
  const addresses = names.map((name) => `https://${name.trim().toLowerCase()}${port && `:${port}`}`);
  return [...new Set(addresses)].filter((address) => address !== appAddress(app, publicUrl));
}
