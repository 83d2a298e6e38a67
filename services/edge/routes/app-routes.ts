import { appHostName } from "@drover/lib/marathon/app-host-name";
import type { App, HealthCheck, Task } from "@drover/lib/marathon/types";
import type { AppLabels } from "../labels/labels";
import { noPortLabels, type PortLabels, usersOf } from "../labels/port-labels";
import { type AppPort, checkOf, endpoint, tcpPorts } from "./app-ports";
import { parseHostName } from "./host-name";
import type { AppRoutes, Backend, HostRoute, Mode, PortRoute, Server } from "./types";

export interface AppRoutesOptions {
  /** The parent domain of the apps' host names. */
  domain: string;
  /** Whether this proxy serves these HAPROXY_GROUP groups. An empty list means any proxy. */
  serves: (groups: readonly string[]) => boolean;
  /** Address of a host name, or undefined when it has none. */
  addressOf: (host: string) => string | undefined;
  /** Whether a task was usable at the previous read. */
  wasUsable: (taskId: string) => boolean;
}

const serverName = /^[A-Za-z0-9_.:-]+$/;

/** Hash-based algorithms. HAProxy can add their servers at run time only with consistent hashing. */
const hashes = /^(source|uri|url_param|hdr|rdp-cookie)\b/;

/** Higher than any BACKEND_WEIGHT. An app id outranks a deployment group's name, which is only a label. */
const ownNamePriority = { app: Number.POSITIVE_INFINITY, group: Number.MAX_SAFE_INTEGER };

/**
 * Computes one app's routes. Its first port is served at `<app>.<domain>` unless its mode is tcp, and any port at the
 * names in HAPROXY_n_VHOST. A service port uses HTTP mode if HAPROXY_n_MODE, an HTTP-only label or an HTTP health check
 * calls for it, and TCP mode otherwise. Apps in a deployment group use the group's name.
 * @throws Error for an invalid label or name
 */
export function appRoutes(app: App, labels: AppLabels, options: AppRoutesOptions): AppRoutes {
  const ports = tcpPorts(app);
  for (const index of labels.ports.keys()) {
    if (!ports.some((port) => port.index === index)) {
      throw new Error(`labels HAPROXY_${index}_… are given, but the app has no tcp port with that index`);
    }
  }
  const name = labels.deployment?.name ?? app.id;
  const tasks = usableTasks(app, options.wasUsable);
  const routes = { backends: [] as Backend[], hosts: [] as HostRoute[], ports: [] as PortRoute[] };
  ports.forEach((port, position) => {
    const given = labels.ports.get(port.index) ?? noPortLabels();
    if (!given.isEnabled || !options.serves(given.groups ?? labels.groups)) return;
    const { index } = port;
    // Do not ignore an HTTP-only label: it might be an access restriction.
    if (given.mode === "tcp" && given.httpLabel) {
      throw new Error(`label ${given.httpLabel}: it needs HTTP, but HAPROXY_${index}_MODE is tcp`);
    }
    const hosts = given.hosts.flatMap((host) =>
      (given.paths.length > 0 ? given.paths : ["/"]).map((path) => ({ host, path })),
    );
    const mode = given.mode ?? (given.httpLabel || hasHttpCheck(checkOf(app.healthChecks, index)) ? "http" : "tcp");
    const own = { host: ownName(name, labels, options.domain), path: "/" };
    if (position === 0 && given.mode !== "tcp" && !hosts.some(({ host }) => host === own.host)) hosts.unshift(own);

    const servers = tasks.flatMap((task) => serverOf(task, port, ports[given.checkPortIndex ?? -1], given, options));
    const backendName = (of: Mode) =>
      `${of}_${labels.deployment ? "_" : ""}${name.slice(1).replaceAll("/", "_")}_${index}`;
    const modes = new Set([...(hosts.length > 0 ? ["http" as const] : []), mode]);
    for (const one of modes) routes.backends.push(backendOf(backendName(one), one, given, servers));
    for (const { host, path } of hosts) {
      const priority = host === own.host ? ownNamePriority[labels.deployment ? "group" : "app"] : given.priority;
      routes.hosts.push({ host, path, priority, backend: backendName("http") });
    }
    const number = given.servicePort ?? port.servicePort;
    if (number > 0 && !given.wantsTls) {
      const timeout = given.clientTimeout ? { clientTimeout: given.clientTimeout } : {};
      routes.ports.push({
        port: number,
        isOwn: number === port.servicePort,
        mode,
        backend: backendName(mode),
        ...timeout,
      });
    }
  });
  return { appId: name, ...routes };
}

function ownName(name: string, { deployment }: AppLabels, domain: string): string {
  try {
    return parseHostName(appHostName(name, domain));
  } catch (error) {
    throw new Error(`${deployment ? "label HAPROXY_DEPLOYMENT_GROUP" : "the app's id"}: ${(error as Error).message}`);
  }
}

/** An HTTPS check implies TCP mode, because the task terminates TLS. */
function hasHttpCheck(check: HealthCheck | undefined): boolean {
  return check?.protocol === "HTTP" || check?.protocol === "MESOS_HTTP";
}

function backendOf(name: string, mode: Mode, given: PortLabels, servers: Server[]): Backend {
  const balance = given.balance ?? "roundrobin";
  const isSticky = given.isSticky && mode === "http";
  const lines = [
    `balance ${balance}`,
    ...(hashes.test(balance) ? ["hash-type consistent"] : []),
    ...given.lines[mode].map((line) => line.replace(usersOf, `users_${name}`)),
    // The key is the same on every proxy, so that a sticky client can use any of them.
    ...(isSticky ? ["dynamic-cookie-key drover", given.cookie] : []),
  ];
  return { name, mode, lines, isSticky, servers, users: given.users };
}

function serverOf(
  task: Task,
  port: AppPort,
  checked: AppPort | undefined,
  given: PortLabels,
  { addressOf }: AppRoutesOptions,
): Server[] {
  const at = endpoint(task, port, addressOf);
  if (!at || !serverName.test(task.id)) return [];
  const check = checked && endpoint(task, checked, addressOf);
  const options = [...given.serverOptions, ...(check ? [`port ${check.port}`] : [])].filter(Boolean).join(" ");
  return [{ name: task.id, ...at, options }];
}

/**
 * The tasks that may receive requests: running, and passing all health checks. A new Marathon leader briefly has no
 * results, and until then a task keeps its previous status.
 * @param wasUsable whether a task was usable at the previous read
 */
function usableTasks(app: App, wasUsable: (taskId: string) => boolean): Task[] {
  return (app.tasks ?? []).filter((task) => {
    if (task.state !== "TASK_RUNNING") return false;
    if (app.healthChecks.length === 0) return true;
    const results = task.healthCheckResults ?? [];
    return results.length === 0 ? wasUsable(task.id) : results.every((result) => result.alive);
  });
}
