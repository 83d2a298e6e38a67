import type { DeploymentGroup } from "@drover/lib/routing/labels";
import type { AppRoutes, Server } from "./types";

/** One app of a deployment group. */
export interface Member {
  id: string;
  deployment: DeploymentGroup;
  routes: AppRoutes;
}

/**
 * Merges a deployment group's routes as marathon-lb does: the oldest app's ports, names and options, with every app's
 * tasks. Each usable task of the newest app drains one older task, as long as the target instance count remains.
 */
export function mergeGroup(members: readonly Member[]): AppRoutes {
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
