import { blockStore, dataDisk } from "../../components/clouds/docker/names";
import { keepsBlockVolumes, plannedVolumes } from "../../components/storage/declared-volumes";
import type { Environment } from "../../stacks/environment";
import { accountOf } from "../init/clouds";
import { nameOf, type StateResource } from "../pulumi/deployment";

/** What becomes of a cluster's data when the cluster goes. */
export interface DataRetention {
  /** Docker volumes that stay. */
  kept: ReadonlySet<string>;
  /** True when something stays, here or in the cloud. */
  stays: boolean;
  /** For whoever takes the cluster down. */
  lines: readonly string[];
}

function listed(names: readonly string[]): string {
  return names.length > 0 ? `: ${names.join(", ")}` : "";
}

const staysLine = (volumes: readonly string[]): string =>
  `the data stays: ${volumes.join(", ")}; \`docker volume rm\` removes it for good`;

/** Machines on this computer: their disks, and the store that block volumes are in, are Docker volumes. */
function onDocker(environment: Environment, there: ReadonlySet<string>): DataRetention {
  const { name, core, purpose } = environment;
  const disks = core.map(({ hostname }) => dataDisk(name, hostname)).filter((disk) => there.has(disk));
  const stores = [blockStore(name)].filter((store) => there.has(store));
  const declared = plannedVolumes(environment).map((volume) => volume.name);
  const [keepsDisks, keepsStores] = [purpose === "production", keepsBlockVolumes(environment)];
  const kept = [...(keepsDisks ? disks : []), ...(keepsStores ? stores : [])];
  const gone = [
    ...(!keepsDisks && disks.length > 0 ? [`${disks.join(", ")} (ZooKeeper, shared volume)`] : []),
    ...(!keepsStores && stores.length > 0 ? [`${stores.join(", ")} (block volumes${listed(declared)})`] : []),
  ];
  return {
    kept: new Set(kept),
    stays: kept.length > 0,
    lines: [
      ...(gone.length > 0 ? [`the data goes too, for good: ${gone.join("; ")}`] : []),
      ...(kept.length > 0 ? [staysLine(kept)] : []),
    ],
  };
}

function retentionOf(environment: Environment, there: ReadonlySet<string>): DataRetention {
  const account = accountOf(environment);
  if (!account) return onDocker(environment, there);
  const disks = "data disks of the core machines (ZooKeeper, shared volume)";
  if (environment.purpose === "production") {
    return { kept: new Set(), stays: true, lines: [`the data stays: ${disks}, block volumes`] };
  }
  const declared = plannedVolumes(environment);
  const kept = declared.filter(({ protect }) => protect).map((volume) => volume.name);
  const gone = declared.filter(({ protect }) => !protect).map((volume) => volume.name);
  const volumes = gone.length > 0 ? `, declared block volumes${listed(gone)}` : "";
  const ofTasks = account.volumesOfTasks?.(environment);
  return {
    kept: new Set(),
    stays: kept.length > 0 || ofTasks?.stay === true,
    lines: [
      `the data goes too, for good: ${disks}${volumes}`,
      ...(kept.length > 0 ? [`declared block volumes that are protected stay${listed(kept)}`] : []),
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
 * @param there names of the Docker volumes on this computer
 * @param resources the stack's state; empty when there is none
 */
export function dataRetention(
  environment: Environment,
  there: ReadonlySet<string>,
  resources: readonly StateResource[] = [],
): DataRetention {
  const recorded = retentionOf(asRecorded(environment, resources), there);
  // What an earlier stack retained is in no state, and only the file tells that it is production's.
  const unrecorded = [...there].filter((name) => !resources.some(({ id }) => id === name));
  const earlier = retentionOf(environment, new Set(unrecorded)).kept;
  if ([...earlier].every((name) => recorded.kept.has(name))) return recorded;
  const rest = retentionOf(
    asRecorded(environment, resources),
    new Set([...there].filter((name) => !earlier.has(name))),
  );
  return { kept: new Set([...rest.kept, ...earlier]), stays: true, lines: [...rest.lines, staysLine([...earlier])] };
}
