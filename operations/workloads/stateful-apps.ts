import type { MarathonClient } from "@drover/lib/marathon/client";
import { isWithin } from "@drover/lib/marathon/model/path-id";
import { howToAllow } from "../../stacks/delete-data";
import { appLoss, describeLoss } from "../data/losses";
import { mayDelete, type Operation } from "../operation";
import type { Declared } from "./declared";
import { groupRequests } from "./group-requests";
import { appsIn, dropsApp, groupsIn, type Member, persistentPaths, type Tree } from "./members";

const isStateful = (app: Member): boolean => persistentPaths(app).length > 0;

/** The running apps that lose their persistent volumes when an app or a group is deployed. */
export function lostByDeploying(running: readonly Member[], definition: Tree, declared: Declared): Member[] {
  const wanted = new Map(appsIn(definition).map((app) => [app.id, app]));
  const { group } = groupRequests(definition, declared);
  return running.filter(isStateful).filter(({ id }) => {
    const next = wanted.get(id);
    return next ? !isStateful(next) : dropsApp(group, id);
  });
}

/** What to delete of a former app or group: its apps that are no longer declared, or else the whole group. */
export function obsoleteParts(former: Tree, { apps, groups }: Declared): { ids: string[]; group?: string } {
  const ids = appsIn(former).flatMap(({ id }) => (apps.has(id) ? [] : id));
  const group = groupsIn(former)[0]?.id;
  return group === undefined || [...apps, ...groups].some((id) => isWithin(id, group)) ? { ids } : { ids, group };
}

/** The running apps that lose their persistent volumes with a former app or group, including those deployed by hand. */
export function lostByRemoving(running: readonly Member[], former: Tree, declared: Declared): Member[] {
  const { ids, group } = obsoleteParts(former, declared);
  return running.filter(isStateful).filter(({ id }) => (group ? isWithin(id, group) : ids.includes(id)));
}

/** @throws Error unless the update names each of these stateful apps */
export function assertMayDelete(apps: readonly Member[], operation: Operation | undefined): void {
  const refused = apps
    .map((app) => appLoss(app.id, persistentPaths(app)))
    .filter(({ name }) => !mayDelete(operation, name));
  if (refused.length === 0) return;
  const names = refused.map(({ name }) => name);
  const remedy =
    operation?.kind === "update"
      ? howToAllow(operation.environment.name, names)
      : `Remove the entry from drover:apps instead. ${howToAllow("<environment>", names)}`;
  throw new Error(["this would delete data:", ...refused.map(describeLoss), `${remedy}.`].join("\n"));
}

/** Destroys the volumes that apps no longer mount. Marathon keeps them until it is asked, and the user has named them. */
export async function releaseVolumes(marathon: MarathonClient, apps: readonly Member[]): Promise<void> {
  if (apps.length === 0) return;
  for (const { instanceId, appId, status } of (await marathon.persistentVolumes()) ?? []) {
    // The copies of a move are destroyed with their instance.
    if (["releasing", "moving", "moved"].includes(status) || !apps.some(({ id }) => id === appId)) continue;
    if (status === "unknown") await marathon.releasePersistentVolume(instanceId);
    else await marathon.call("DELETE", `/v2/apps${appId}/tasks/${instanceId}`, { query: { wipe: "true" } });
  }
}
