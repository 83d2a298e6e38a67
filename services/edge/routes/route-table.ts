import type { DeploymentGroup } from "@drover/lib/routing/labels";
import { isOwnName } from "./app-routes";
import type { ReadApp } from "./read-app";
import {
  type AppRoutes,
  type HostRoute,
  membersOf,
  type PortRoute,
  type Problem,
  problemsOf,
  type Server,
} from "./types";
import { settleClaims } from "./virtual-routes";

/** One app of a deployment group. */
interface Member {
  id: string;
  deployment: DeploymentGroup;
  routes: AppRoutes;
}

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

/** Why an app does not get a route. */
type Loss = Omit<Problem, "appId">;

/**
 * Combines all apps' routes. An app loses only the host names and service ports that belong to another app, to the
 * cluster or to a machine. Unaffected routes are returned as the same objects, which keeps the render cache valid.
 * @param clusterHosts the host names of the cluster's own services. Only an ingress proxy has them, and only there is a
 * lost host name an error: on slaves, a public and an internal app may well claim the same one.
 */
export function routeTable(
  read: Iterable<ReadApp>,
  { first, last }: PortRange,
  clusterHosts?: readonly string[],
): RouteTable {
  const all = [...read];
  const apps = served(all).sort((a, b) => (a.appId < b.appId ? -1 : 1));
  const hosts = hostOwners(apps);
  const ports = portOwners(apps);
  const hostPorts = new Map(all.flatMap(({ id, hostPorts }) => hostPorts.map((port) => [port, id] as const)));
  const claims = settleClaims(all.flatMap(({ claimant }) => claimant ?? []));
  const problems = [...all.flatMap((app) => app.problems), ...claims.problems];

  const hostLoss = (app: AppRoutes, route: HostRoute): Loss | undefined => {
    const { host, path } = route;
    const owner = hosts.get(host + path);
    const isReserved = clusterHosts?.includes(host);
    if (!isReserved && owner?.app === app) return undefined;
    const isOutweighed = !isReserved && owner && owner.priority > route.priority && !isOwnName(owner.priority);
    const isSpare = route.isImplicit && (app.main !== undefined || app.hosts.length > 1);
    return {
      message: `host name ${host}${path === "/" ? "" : path} already belongs to ${isReserved ? "the cluster" : owner?.app.appId}`,
      isServed: clusterHosts === undefined || isOutweighed || isSpare,
    };
  };
  const portLoss = (app: AppRoutes, route: PortRoute): Loss | undefined => {
    const { port } = route;
    const [owner, taker] = [ports.get(port), hostPorts.get(port)];
    // An app that binds the port itself is reached there, on its own slaves.
    const isBound = taker !== undefined && membersOf(app).includes(taker);
    const isServed = port !== app.main?.port || app.main.mayBeHttp || isBound;
    const loss = (reason: string) => ({ message: `service port ${port} ${reason}`, isServed });
    if (owner?.route !== route) return loss(`already belongs to ${owner?.appId}`);
    if (taker !== undefined) return loss(`is not proxied: ${taker} takes it as a host port`);
    if (port < first || port > last) return loss(`is not within ${first} to ${last}`);
    return undefined;
  };
  const kept = <Route>(
    app: AppRoutes,
    routes: readonly Route[],
    lossOf: (app: AppRoutes, route: Route) => Loss | undefined,
  ) =>
    routes.filter((route) => {
      const loss = lossOf(app, route);
      if (loss) problems.push(...problemsOf(app, loss.message, loss.isServed));
      return loss === undefined;
    });
  return {
    apps: apps.map((app) => {
      const own = { hosts: kept(app, app.hosts, hostLoss), ports: kept(app, app.ports, portLoss) };
      const isWhole = own.hosts.length === app.hosts.length && own.ports.length === app.ports.length;
      const virtual = app.virtual?.filter(({ claim }) => !claims.lost.has(claim));
      return isWhole && virtual?.length === app.virtual?.length ? app : { ...app, ...own, virtual };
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

/**
 * Merges a deployment group's routes as marathon-lb does: the oldest app's ports, names and options, with every app's
 * tasks. Each usable task of the newest app drains one older task, as long as the target instance count remains.
 */
function mergeGroup(members: readonly Member[]): AppRoutes {
  const [oldest, ...others] = [...members].sort((a, b) => (a.deployment.startedAt < b.deployment.startedAt ? -1 : 1));
  if (!oldest) throw new Error("a deployment group has at least one app");
  const newest = others.pop();
  if (!newest) return { ...oldest.routes, members: [oldest.id] };
  const older = [oldest, ...others];
  const backends = oldest.routes.backends.map((backend) => {
    const serversOf = ({ routes }: Member) => routes.backends.find(({ name }) => name === backend.name)?.servers ?? [];
    const fresh = serversOf(newest);
    const former = older.flatMap(serversOf).sort(byName);
    const spare = Math.max(0, fresh.length + former.length - newest.deployment.targetInstances);
    return { ...backend, servers: [...former.slice(Math.min(fresh.length, spare)), ...fresh] };
  });
  return {
    ...oldest.routes,
    backends,
    members: [...older, newest].map(({ id }) => id),
    withoutNewest: mergeGroup(older),
  };
}

/** A stable order, so that every proxy drains the same tasks. */
function byName(a: Server, b: Server): number {
  return a.name < b.name ? -1 : 1;
}
