import { parseUrn } from "../../stacks/cluster-resources";
import { type DataName, howToAllow } from "../../stacks/delete-data";
import { appsIn, persistentPaths, type Tree } from "../workloads/members";
import { disksByCloud } from "./clouds";
import type { DataPlan, PlannedDisk, RecordedResource } from "./plan";

/** Data that an update would delete. */
export interface DataLoss {
  /** The name that permits the deletion. */
  name: DataName;
  what: string;
}

const nameOf = ({ urn }: RecordedResource): string => parseUrn(urn).name;

export function appLoss(id: string, paths: readonly string[]): DataLoss {
  return { name: `app:${id}`, what: `the persistent volumes of the app ${id} (${paths.join(", ")})` };
}

function coreHosts(resources: readonly RecordedResource[]): Set<string> {
  return new Set(
    resources.flatMap((resource) => {
      if (resource.type !== "drover:index:CoreSize") return /^zookeeper-(.+)$/.exec(nameOf(resource))?.[1] ?? [];
      return ((resource.inputs?.members ?? []) as { hostname: string }[]).map(({ hostname }) => hostname);
    }),
  );
}

/** What a resource holds, if it is a disk whose deletion loses data. */
function contentOf(resource: RecordedResource, core: ReadonlySet<string>): DataLoss | undefined {
  // Check every cloud, because this update may be switching clouds.
  const [content] = Object.values(disksByCloud).flatMap(
    (cloud) => cloud.contentOf(resource, nameOf(resource), core) ?? [],
  );
  if (!content) return undefined;
  if ("volume" in content) return { name: `volume:${content.volume}`, what: `the block volume ${content.volume}` };
  return {
    name: `disk:${content.host}`,
    what: `the data disk of ${content.host}, with its copies of ZooKeeper's data and of the shared volume`,
  };
}

/** The inputs whose change replaces a recorded disk. Outputs give the values that the cloud chose. */
function replacingInputs({ inputs = {}, outputs = {} }: RecordedResource, { fixed, size }: PlannedDisk): string[] {
  const recorded = (key: string) => inputs[key] ?? outputs[key];
  const changed = Object.entries(fixed).flatMap(([key, planned]) => {
    // A missing list counts as empty. Any other missing value counts as unchanged.
    const before = recorded(key) ?? (Array.isArray(planned) ? [] : planned);
    return String(before) === String(planned) ? [] : key;
  });
  return size && size.gb < Number(recorded(size.input)) ? [...changed, "size"] : changed;
}

/** The apps and groups that a state records. */
export function recordedWorkloads(resources: readonly RecordedResource[]): { urn: string; definition: Tree }[] {
  return resources
    .filter(({ type }) => type === "drover:index:MarathonApp" || type === "drover:index:MarathonGroup")
    .map(({ urn, inputs }) => ({ urn, definition: (inputs?.definition ?? {}) as Tree }));
}

/** Removes duplicates by name. */
export function distinct(losses: readonly DataLoss[]): DataLoss[] {
  return [...new Map(losses.map((loss) => [loss.name, loss])).values()];
}

/**
 * The data that an update from a recorded state to a plan deletes, or replaces with empty storage. Persistent volumes on
 * slaves that are deleted are not included: only the running cluster knows them.
 */
export function deletedData(resources: readonly RecordedResource[], plan: DataPlan): DataLoss[] {
  const core = coreHosts(resources);
  // Pulumi refuses to delete a protected resource, and only forgets a retained one.
  const deletable = resources.filter(({ protect, retainOnDelete }) => !protect && !retainOnDelete);
  const disks = deletable.flatMap((resource): DataLoss[] => {
    const content = contentOf(resource, core);
    if (!content) return [];
    const planned = plan.disks.find(({ type, name }) => type === resource.type && name === nameOf(resource));
    if (!planned) return [content];
    const changed = replacingInputs(resource, planned);
    if (changed.length === 0) return [];
    return [{ ...content, what: `${content.what} (replaced, because ${changed.join(", ")} changed)` }];
  });
  const shared = deletable
    .filter(({ type, inputs }) => type === "drover:index:GlusterVolume" && !inputs?.retain)
    .map(nameOf)
    .filter((name) => !plan.sharedVolumes.includes(name))
    .map((name): DataLoss => ({ name: `shared-volume:${name}`, what: `the shared volume ${name}` }));
  const apps = recordedWorkloads(deletable)
    .flatMap(({ definition }) => appsIn(definition))
    .filter((app) => persistentPaths(app).length > 0 && !plan.statefulApps.includes(app.id))
    .map((app) => appLoss(app.id, persistentPaths(app)));
  return distinct([...disks, ...shared, ...apps]);
}

export function describeLoss({ name, what }: DataLoss): string {
  return `  ${name}: ${what}`;
}

/** The error message for an update that would delete data without permission. */
export function dataLossMessage(stack: string, losses: readonly DataLoss[]): string {
  const names = losses.map(({ name }) => name);
  return [
    `cannot update ${stack} without deleting data:`,
    ...losses.map(describeLoss),
    `Nothing was changed. If this is a mistake, correct stacks/Pulumi.${stack}.yaml or the app's definition.`,
    `${howToAllow(stack, names)}.`,
  ].join("\n");
}
