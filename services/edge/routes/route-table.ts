import { type Member, mergeGroup } from "./deployment-group";
import type { ReadApp } from "./read-app";
import type { AppRoutes, HostRoute, PortRoute, Problem } from "./types";
import { problemsOf } from "./types";

/** The allowed service ports, inclusive. The range keeps apps from taking another service's port. */
export interface PortRange {
  first: number;
  last: number;
}

export interface RouteTable {
  /** In the order of their ids. */
  apps: AppRoutes[];
  problems: Problem[];
}

/**
 * Combines all apps' routes. An app loses only the host names and service ports that belong to another app or to a
 * machine. Unaffected routes are returned as the same objects, which keeps the render cache valid.
 */
export function routeTable(read: Iterable<ReadApp>, { first, last }: PortRange): RouteTable {
  const all = [...read];
  const apps = served(all).sort((a, b) => (a.appId < b.appId ? -1 : 1));
  const hosts = hostOwners(apps);
  const ports = portOwners(apps);
  const hostPorts = new Map(all.flatMap(({ id, hostPorts }) => hostPorts.map((port) => [port, id] as const)));
  const problems = all.flatMap((app) => app.problems);

  const hostProblem = (app: AppRoutes, { host, path }: HostRoute) => {
    const owner = hosts.get(host + path)?.app;
    if (owner === app) return undefined;
    return `host name ${host}${path === "/" ? "" : path} already belongs to ${owner?.appId}`;
  };
  const portProblem = (_: AppRoutes, route: PortRoute) => {
    const { port } = route;
    const owner = ports.get(port);
    if (owner?.route !== route) return `service port ${port} already belongs to ${owner?.appId}`;
    const taker = hostPorts.get(port);
    if (taker !== undefined) return `service port ${port} is not proxied: ${taker} takes it as a host port`;
    if (port < first || port > last) return `service port ${port} is not within ${first} to ${last}`;
    return undefined;
  };
  const kept = <Route>(
    app: AppRoutes,
    routes: readonly Route[],
    problemOf: (app: AppRoutes, route: Route) => string | undefined,
  ) =>
    routes.filter((route) => {
      const message = problemOf(app, route);
      if (message !== undefined) problems.push(...problemsOf(app, message, true));
      return message === undefined;
    });
  return {
    apps: apps.map((app) => {
      const own = { hosts: kept(app, app.hosts, hostProblem), ports: kept(app, app.ports, portProblem) };
      const isWhole = own.hosts.length === app.hosts.length && own.ports.length === app.ports.length;
      return isWhole ? app : { ...app, ...own };
    }),
    problems,
  };
}

/** The apps that have routes, with each deployment group merged into one. */
function served(read: readonly ReadApp[]): AppRoutes[] {
  const groups = new Map<string, Member[]>();
  const alone: AppRoutes[] = [];
  for (const { id, routes, deployment } of read) {
    if (!routes) continue;
    if (!deployment) alone.push(routes);
    else groups.set(deployment.name, [...(groups.get(deployment.name) ?? []), { id, deployment, routes }]);
  }
  return [...alone, ...[...groups.values()].map(mergeGroup)].filter(({ backends }) => backends.length > 0);
}

/** A host and path belong to the app with the highest priority. Ties go to the first by id. */
function hostOwners(apps: readonly AppRoutes[]): Map<string, { app: AppRoutes; priority: number }> {
  const owners = new Map<string, { app: AppRoutes; priority: number }>();
  for (const app of apps) {
    for (const { host, path, priority } of app.hosts) {
      const owner = owners.get(host + path);
      if (owner === undefined || priority > owner.priority) owners.set(host + path, { app, priority });
    }
  }
  return owners;
}

/** A service port belongs to the app that Marathon assigned it to, or else to the first by id. */
function portOwners(apps: readonly AppRoutes[]): Map<number, { appId: string; route: PortRoute }> {
  const owners = new Map<number, { appId: string; route: PortRoute }>();
  for (const { appId, ports } of apps) {
    for (const route of ports) {
      const owner = owners.get(route.port);
      if (owner === undefined || (route.isOwn && !owner.route.isOwn)) owners.set(route.port, { appId, route });
    }
  }
  return owners;
}
