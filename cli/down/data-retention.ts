import { blockStore, dataDisk } from "../../components/clouds/docker/names";
import { keepsBlockVolumes, plannedVolumes } from "../../components/storage/declared-volumes";
import type { Environment } from "../../stacks/environment";
import { accountOf } from "../init/clouds";
import { nameOf, type StateResource } from "../pulumi/state";

/** What happens to a cluster's data when the cluster is destroyed. */
export interface DataRetention {
  /** The Docker volumes that are retained. */
  kept: ReadonlySet<string>;
  /** True when any data is retained, on the host or in the cloud. */
  stays: boolean;
  /** The explanation for the user. */
  lines: readonly string[];
}

function listed(names: readonly string[]): string {
  return names.length > 0 ? `: ${names.join(", ")}` : "";
}

const keptLine = (volumes: readonly string[]): string =>
  `data that is kept: ${volumes.join(", ")}; \`docker volume rm\` deletes it permanently`;

/** On Docker, data disks and the store of block volumes are Docker volumes. */
function onDocker(environment: Environment, existing: ReadonlySet<string>): DataRetention {
  const { name, core, purpose } = environment;
  const disks = core.map(({ hostname }) => dataDisk(name, hostname)).filter((disk) => existing.has(disk));
  const stores = [blockStore(name)].filter((store) => existing.has(store));
  const declared = plannedVolumes(environment).map((volume) => volume.name);
  const [keepsDisks, keepsStores] = [purpose === "production", keepsBlockVolumes(environment)];
  const kept = [...(keepsDisks ? disks : []), ...(keepsStores ? stores : [])];
  const deleted = [
    ...(!keepsDisks && disks.length > 0 ? [`${disks.join(", ")} (ZooKeeper, shared volume)`] : []),
    ...(!keepsStores && stores.length > 0 ? [`${stores.join(", ")} (block volumes${listed(declared)})`] : []),
  ];
  return {
    kept: new Set(kept),
    stays: kept.length > 0,
    lines: [
      ...(deleted.length > 0 ? [`data that is permanently deleted: ${deleted.join("; ")}`] : []),
      ...(kept.length > 0 ? [keptLine(kept)] : []),
    ],
  };
}

function retentionOf(environment: Environment, existing: ReadonlySet<string>): DataRetention {
  const account = accountOf(environment);
  if (!account) return onDocker(environment, existing);
  const disks = "data disks of the core machines (ZooKeeper, shared volume)";
  if (environment.purpose === "production") {
    return { kept: new Set(), stays: true, lines: [`data that is kept: ${disks}, block volumes`] };
  }
  const declared = plannedVolumes(environment);
  const kept = declared.filter(({ protect }) => protect).map((volume) => volume.name);
  const deleted = declared.filter(({ protect }) => !protect).map((volume) => volume.name);
  const volumes = deleted.length > 0 ? `, declared block volumes${listed(deleted)}` : "";
  const ofTasks = account.volumesOfTasks?.(environment);
  return {
    kept: new Set(),
    stays: kept.length > 0 || ofTasks?.stay === true,
    lines: [
      `data that is permanently deleted: ${disks}${volumes}`,
      ...(kept.length > 0 ? [`protected block volumes are kept${listed(kept)}`] : []),
      ...(ofTasks ? [ofTasks.text] : []),
    ],
  };
}

/** `pulumi destroy` follows the state, which may differ from a file that was edited since the last update. */
export function asRecorded(environment: Environment, resources: readonly StateResource[]): Environment {
  const size = resources.find(({ type }) => type === "drover:index:CoreSize");
  if (!size) return environment;
  const core = (size.inputs?.members ?? environment.core) as Environment["core"];
  const isKept = (resource: StateResource) =>
    core.some(({ hostname }) => [hostname, `${hostname}-data`].includes(nameOf(resource))) &&
    (resource.retainOnDelete || resource.inputs?.keepsData);
  const volumes = resources
    .filter(({ type }) => type === "drover:index:BlockVolume")
    .map((volume) => [nameOf(volume), { ...volume.inputs, protect: volume.retainOnDelete === true }]);
  const purpose = resources.some(isKept) ? "production" : "test";
  return { ...environment, core, purpose, blockVolumes: Object.fromEntries(volumes) };
}

/**
 * @param existing names of the Docker volumes on the host
 * @param resources the stack's state; empty when there is none
 */
export function dataRetention(
  environment: Environment,
  existing: ReadonlySet<string>,
  resources: readonly StateResource[] = [],
): DataRetention {
  const recorded = retentionOf(asRecorded(environment, resources), existing);
  // Volumes that an earlier stack retained are in no state. Only the file shows that they hold production data.
  const unrecorded = [...existing].filter((name) => !resources.some(({ id }) => id === name));
  const earlier = retentionOf(environment, new Set(unrecorded)).kept;
  if ([...earlier].every((name) => recorded.kept.has(name))) return recorded;
  const rest = retentionOf(
    asRecorded(environment, resources),
    new Set([...existing].filter((name) => !earlier.has(name))),
  );
  return { kept: new Set([...rest.kept, ...earlier]), stays: true, lines: [...rest.lines, keptLine([...earlier])] };
}
