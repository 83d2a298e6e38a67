import type { RouteReport, ServedRoutes } from "@drover/lib/marathon/routes";
import type { ReadApp } from "./read-app";
import { type PortRange, type RouteTable, routeTable } from "./route-table";
import { type AppRoutes, membersOf, type Problem } from "./types";

/** Removes the apps that HAProxy would reject. */
type Screen = (apps: readonly AppRoutes[]) => Promise<RouteTable>;

/**
 * The routes of the slaves' proxies, as an ingress proxy's route controller computes them from the same definitions.
 * @param screen checks the apps that the ingress proxy does not serve in full, and so has not checked
 */
export async function insideTable(read: readonly ReadApp[], ports: PortRange, screen: Screen): Promise<RouteTable> {
  const internal = new Set(read.flatMap(({ id, inside }) => (inside ? [id] : [])));
  const table = routeTable(
    read.map((app) => app.inside ?? app),
    ports,
  );
  const isInternal = (app: AppRoutes) => membersOf(app).some((id) => internal.has(id));
  const screened = await screen(table.apps.filter(isInternal));
  return {
    apps: [...table.apps.filter((app) => !isInternal(app)), ...screened.apps],
    problems: [...table.problems, ...screened.problems],
  };
}

/**
 * Where each workload is served.
 * @param applied the routes of this ingress proxy, for the host names
 * @param inside the routes of the slaves' proxies, for the service ports
 */
export function routeReport(read: readonly ReadApp[], applied: RouteTable, inside: RouteTable): RouteReport {
  const [atIngress, onSlaves] = [byMember(applied), byMember(inside)];
  const problems = new Map<string, Problem[]>();
  for (const problem of [...applied.problems, ...inside.problems]) {
    const known = problems.get(problem.appId) ?? [];
    if (!known.some(({ message }) => message === problem.message)) problems.set(problem.appId, [...known, problem]);
  }
  const servedOf = ({ id, version, tasks, inside }: ReadApp): ServedRoutes => {
    const routes = atIngress.get(id);
    // The slaves' HAProxy rejects what this one rejected.
    const { ports: served = [], main } = ((routes || inside) && onSlaves.get(id)) ?? {};
    const ports = served.map(({ port }) => port);
    // An app's own name is always routed, but is of no use to a port that does not speak HTTP.
    const hosts = (routes?.hosts ?? []).filter(({ isImplicit }) => !(isImplicit && main));
    return {
      version,
      hosts: hosts.map(({ host, path }) => (path === "/" ? host : host + path)),
      ports,
      ...(main && ports.includes(main.port) && { mainPort: main.port }),
      tasks: tasks.length,
      problems: problems.get(id) ?? [],
    };
  };
  return { workloads: Object.fromEntries(read.map((app) => [app.id, servedOf(app)])) };
}

function byMember({ apps }: RouteTable): Map<string, AppRoutes> {
  return new Map(apps.flatMap((app) => membersOf(app).map((id) => [id, app] as const)));
}
