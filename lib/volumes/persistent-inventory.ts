import type { Member } from "../http/tunnel";
import type { MarathonClient } from "../marathon/client";
import type { App, InstanceVolumes, Task } from "../marathon/types";
import type { Agent, MesosOperator } from "../mesos/operator";
import type { Attribute } from "../mesos/types";

/** A persistent volume. If its slave is lost, its app restarts elsewhere on an empty one. */
export interface PersistentVolume {
  /** The persistence id in Mesos; undefined for a volume that only its app's definition reveals. */
  id?: string;
  /** Undefined for another framework's volume. */
  app?: string;
  /** Where the app mounts it. */
  path?: string;
  /** Its slave's address; undefined when its location is unknown. */
  address?: string;
  agentId?: string;
  /** The slave's `machine` attribute. */
  machine?: string;
}

/** The cluster's persistent volumes, merged from Mesos and Marathon. */
export interface VolumeInventory {
  volumes: PersistentVolume[];
  /** Addresses of the agents that Mesos lists. It knows all volumes on those. */
  registered: ReadonlySet<string>;
  /** Those of the registered agents that are not known to be down. */
  connected: ReadonlySet<string>;
  /** Marathon's list by instance; undefined when it has none. */
  instances?: InstanceVolumes[];
  /** Set when Marathon is unavailable. Only Marathon knows the volumes of unreachable agents. */
  marathonError?: Error;
}

const machineOf = (attributes: readonly Attribute[]): string | undefined =>
  attributes.find(({ name }) => name === "machine")?.text?.value;

type Location = Pick<Agent, "id" | "address" | "attributes">;

/** Marathon's ids are `<app, with _ for />#<path>#<uuid>`. App ids contain no underscores. */
function volumesAt({ id: agentId, address, attributes }: Location, ids: readonly string[]): PersistentVolume[] {
  return ids.map((id) => {
    const [, app, path] = /^([^#]+)#(.+)#[^#]+$/.exec(id) ?? [];
    return { id, app: app && `/${app.replaceAll("_", "/")}`, path, address, agentId, machine: machineOf(attributes) };
  });
}

/** The volumes that an app's definition implies beyond the located ones. A suspended app keeps at least one. */
function unlocatedVolumes(app: App, located: readonly PersistentVolume[]): PersistentVolume[] {
  return (app.container?.volumes ?? [])
    .filter((volume) => "persistent" in volume)
    .filter(({ containerPath }) => {
      const ids = located.filter((each) => each.app === app.id && each.path === containerPath).map(({ id }) => id);
      return new Set(ids).size < Math.max(1, app.instances);
    })
    .map(({ containerPath }) => ({ app: app.id, path: containerPath }));
}

/** Upstream Marathon and Drover's before 0.2.0 list volumes only by task, which omits those that no task uses. */
async function volumesByTasks(
  marathon: MarathonClient,
  inMesos: readonly PersistentVolume[],
): Promise<PersistentVolume[]> {
  const [{ tasks }, apps] = await Promise.all([marathon.call<{ tasks: Task[] }>("GET", "/v2/tasks"), marathon.apps()]);
  const located = tasks.flatMap(({ host, slaveId, localVolumes = [] }) =>
    volumesAt(
      { id: slaveId, address: host, attributes: [] },
      localVolumes.map(({ persistenceId }) => persistenceId),
    ),
  );
  return [...located, ...apps.flatMap((app) => unlocatedVolumes(app, [...inMesos, ...located]))];
}

/** Adds Marathon's volumes to those of Mesos, and leaves out the ones whose deletion was already requested. */
async function mergeWithMarathon(
  marathon: MarathonClient,
  inMesos: readonly PersistentVolume[],
): Promise<Pick<VolumeInventory, "volumes" | "instances">> {
  const listed = await marathon.persistentVolumes();
  const inMarathon =
    listed?.flatMap(({ persistenceIds, host, agentId, attributes }) =>
      volumesAt({ id: agentId, address: host, attributes }, persistenceIds),
    ) ?? (await volumesByTasks(marathon, inMesos));
  const released = listed
    ?.filter(({ status }) => status === "releasing")
    .flatMap(({ persistenceIds }) => persistenceIds);
  const more = inMarathon.filter(({ id }) => !inMesos.some((volume) => volume.id === id));
  return { volumes: [...inMesos, ...more].filter(({ id = "" }) => !released?.includes(id)), instances: listed };
}

/** Lists the persistent volumes without contacting any slave. @throws Error when Mesos is unavailable */
export async function readVolumeInventory(mesos: MesosOperator, marathon: MarathonClient): Promise<VolumeInventory> {
  const agents = await mesos.registeredAgents();
  const registered = new Set(agents.map(({ address }) => address));
  const connected = new Set(agents.flatMap(({ address, isConnected }) => (isConnected ? address : [])));
  const inMesos = agents.flatMap((agent) => volumesAt(agent, agent.volumes));
  try {
    return { ...(await mergeWithMarathon(marathon, inMesos)), registered, connected };
  } catch (error) {
    return { volumes: inMesos, registered, connected, marathonError: error as Error };
  }
}

/** The volumes that are, or may be, on a slave. @throws Error when neither Mesos nor Marathon knows */
export function volumesOnSlave(inventory: VolumeInventory, slave: Pick<Member, "address">): PersistentVolume[] {
  const { volumes, registered, marathonError } = inventory;
  const isListed = registered.has(slave.address);
  if (!isListed && marathonError) {
    throw new Error(`Mesos lists no agent for the slave, and Marathon is not responding (${marathonError.message})`);
  }
  return volumes.filter(({ address }) => address === slave.address || (address === undefined && !isListed));
}

/** Azure names a scale set's members by its prefix and six base-36 digits. */
const memberName = /^(.+)-[0-9a-z]{6}$/i;

/** The volumes that are, or may be, in a scale set. @throws Error when Marathon is unavailable */
export function volumesInPool({ volumes, marathonError }: VolumeInventory, pool: string): PersistentVolume[] {
  if (marathonError) throw new Error(`Marathon is not responding (${marathonError.message})`);
  return volumes.filter(({ machine = "" }) => (memberName.exec(machine)?.[1] ?? pool) === pool);
}

/** `"data" of app /db (db#data#…)` */
export function describeVolume({ id, app, path }: PersistentVolume): string {
  if (app === undefined) return `${id} of another framework`;
  return `"${path}" of app ${app} (${id ?? "its slave is unknown"})`;
}
