import type { Manifest, SavedPersistentVolume } from "@drover/lib/backup/contents";
import { isOwned } from "@drover/lib/backup/persistent-volumes";
import type { MarathonClient } from "@drover/lib/marathon/client";
import { MarathonError } from "@drover/lib/marathon/error";
import type { InstanceVolumes, SpareVolumes } from "@drover/lib/marathon/types";
import { poll } from "@drover/lib/poll";
import { appLoss, type DataLoss } from "../../operations/data/losses";
import { describeReasons } from "../../operations/placement/relocation";
import { destroyVolumes } from "../../operations/volumes/evacuate";
import type { Definition } from "../../operations/workloads/definition";
import type { Deployer } from "../../operations/workloads/deployer";
import { persistentPaths } from "../../operations/workloads/members";
import type { Definitions, RestoreStep } from "./definitions";
import type { Journal } from "./journal";
import type { ServiceStep } from "./plan-services";
import { type Selection, selectsApp } from "./selection";
import type { RestoreTarget } from "./types";

/** What happens to the persistent volumes of one app. */
export interface PersistentStep extends RestoreStep {
  id: string;
  /** The volumes of each instance. Instances that had a task come first. */
  instances: SavedPersistentVolume[][];
  loss?: DataLoss;
}

export interface PersistentPlanInput {
  manifest: Manifest;
  selection: Selection;
  journal: Journal;
  isOrigin: boolean;
  /** As they are now, even if an interrupted restore has stopped them. */
  current: Definitions;
  services: readonly ServiceStep[];
  /** The cluster's volumes. */
  existing: readonly InstanceVolumes[];
}

/** Names an app's persistent volumes in a plan, in `--skip` and in the journal. */
export const persistentName = (app: string): string => `persistent:${app}`;

/** The selected apps that have persistent volumes in the backup. */
export function appsWithSavedVolumes({ persistentVolumes = [] }: Manifest, selection: Selection): string[] {
  const apps = [...new Set(persistentVolumes.map(({ app }) => app))];
  return apps.filter((app) => selectsApp(selection, app) && !selection.skip.includes(persistentName(app)));
}

/** Follows the rules for block volumes: existing data is replaced only with permission, and is kept in its own cluster. */
export function planPersistentVolumes(input: PersistentPlanInput): PersistentStep[] {
  const { manifest, selection, journal, isOrigin, current, services, existing } = input;
  return appsWithSavedVolumes(manifest, selection).map((id) => {
    const name = persistentName(id);
    const service = services.find((step) => step.id === id);
    const live = current.apps.find((app) => app.id === id);
    const definition = service?.wanted ?? live;
    const paths = definition ? persistentPaths(definition) : [];
    const all = (manifest.persistentVolumes ?? []).filter(({ app }) => app === id);
    const saved = all.filter(({ path }) => paths.includes(path)).sort((a, b) => Number(a.idle) - Number(b.idle));
    const instances = [...new Set(saved.map(({ instance }) => instance))].map((number) =>
      saved.filter(({ instance }) => instance === number),
    );
    const step = (action: RestoreStep["action"], ...notes: string[]) => ({ name, id, instances, action, notes });
    if (saved.length === 0) return step("keep", "NOT restored, because the app no longer defines these volumes");
    const dropped = [...new Set(all.map(({ path }) => path))].filter((path) => !paths.includes(path));
    const notes = [
      `${instances.length} ${instances.length === 1 ? "instance" : "instances"}`,
      ...dropped.map((path) => `"${path}" is NOT restored, because the app no longer defines it`),
      ...(saved.some(({ changing }) => changing) ? ["files were changing during the backup"] : []),
    ];
    const owned = existing.filter((each) => each.appId === id && isOwned(each)).length;
    const unsaved = Math.max(owned, Number(definition?.instances ?? 1)) - instances.length;
    const lacking = `the backup lacks the data of ${unsaved} more ${unsaved === 1 ? "instance" : "instances"}, which would start empty`;
    if (unsaved > 0) notes.push(lacking);
    const data = appLoss(id, paths);
    const loss = unsaved > 0 ? { ...data, what: `${data.what}; ${lacking}` } : data;
    // An app that is replaced loses its volumes in its own step.
    const hasData = service?.action !== "replace" && owned > 0;
    if (!hasData) return step("create", ...notes);
    if (Object.hasOwn(journal.incomplete, name)) {
      const isCovered = journal.incomplete[name] === manifest.id && live?.instances === 0;
      return { ...step("replace", "an interrupted restore left them incomplete"), ...(!isCovered && { loss }) };
    }
    if (journal.restored[name] === manifest.id) return step("keep", "the interrupted restore finished them");
    if (isOrigin && !selection.deleteData.includes(loss.name)) {
      return step("keep", `NOT restored, because they have newer data; --delete-data ${loss.name} restores them`);
    }
    return { ...step("replace", "their current files are deleted", ...notes), loss };
  });
}

const reserve = (marathon: MarathonClient, body: { appId: string; count: number; startFirst?: boolean }) =>
  marathon.call<SpareVolumes>("POST", "/v2/persistent-volumes", { body });

/** Whether Marathon can create volumes without starting a task on them. */
export async function canReserveVolumes(marathon: MarathonClient): Promise<boolean> {
  try {
    await marathon.call("POST", "/v2/persistent-volumes", { query: { dryRun: "true" }, body: {} });
    return true;
  } catch (error) {
    if (!(error instanceof MarathonError)) throw error;
    return ![404, 405].includes(error.status);
  }
}

/** An app's definition for the time in which its volumes are filled. */
export const suspended = (definition: Definition): Definition => ({ ...definition, instances: 0 });

/**
 * Gives each saved instance of an app new volumes with its data. The app must have no tasks. Its present volumes are
 * destroyed first, because they may be on a slave that is gone, and no instance may start on one that is left over.
 */
export async function fillPersistentVolumes(
  { id, name, instances }: PersistentStep,
  target: RestoreTarget,
  deployer: Deployer,
  { timeoutMs, intervalMs = 500 }: { timeoutMs: number; intervalMs?: number },
): Promise<void> {
  const { marathon } = target;
  const owned = () => ownedVolumes(marathon, deployer, id);
  for (const old of await owned()) await deployer.request(() => destroyVolumes(marathon, old));

  let answer: SpareVolumes = { instanceIds: [], declined: [] };
  const order: string[] = [];
  const running = instances.filter(([first]) => !first?.idle).length;
  // An idle instance may have old data, so it must not start in place of one that ran.
  for (const count of new Set([running, instances.length])) {
    const isReserved = async () => {
      answer = await deployer.request(() =>
        reserve(marathon, { appId: id, count, startFirst: count < instances.length }),
      );
      return answer.instanceIds.length >= count;
    };
    if (!(await poll(isReserved, { timeoutMs, intervalMs }))) {
      throw new Error(
        `cannot create the persistent volumes of ${id} within ${timeoutMs / 1000} s: no slave ${describeReasons(answer.declined)}. Add a slave or free resources, or start the app without its data with --skip ${name}`,
      );
    }
    order.push(...answer.instanceIds.filter((each) => !order.includes(each)));
  }

  const created = await owned();
  for (const [index, volumes] of instances.entries()) {
    const owner = created.find(({ instanceId }) => instanceId === order[index]);
    if (owner?.status !== "idle") throw new Error(`${id} was started or changed while its volumes were restored`);
    for (const volume of volumes) await target.restorePersistentVolume(volume, owner);
  }
}

/** The volumes of an app's instances. */
export async function ownedVolumes(marathon: MarathonClient, deployer: Deployer, id: string) {
  const all = (await deployer.request(() => marathon.persistentVolumes())) ?? [];
  return all.filter((each) => each.appId === id && isOwned(each));
}
