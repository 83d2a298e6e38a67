import type { MarathonClient } from "@drover/lib/marathon/client";
import { retry } from "@drover/lib/poll";
import { type DataName, howToAllow } from "../../stacks/delete-data";
import { mayDelete, type Operation } from "../operation";
import type { Progress } from "../progress";
import type { SshTarget } from "../ssh/connection";
import type { MesosOperator } from "./mesos-operator";
import {
  describeVolume,
  type PersistentVolume,
  readVolumeInventory,
  type VolumeInventory,
  volumesInPool,
  volumesOnSlave,
} from "./volume-inventory";

/** The services that know about persistent volumes. */
export interface VolumeSources {
  mesos: MesosOperator;
  marathon: MarathonClient;
  /** How long they may take to respond. The same update may be restarting them. */
  timeoutSeconds: number;
  progress: Progress;
}

/** What an update would destroy. */
interface Subject {
  name: DataName;
  stack: string;
  /** Completes "cannot …". */
  action: string;
  select(inventory: VolumeInventory): PersistentVolume[];
}

const pollMs = 2_000;

/** @throws Error when the volumes are still unknown after the timeout */
async function findVolumes(
  sources: VolumeSources,
  { name, stack, action, select }: Subject,
): Promise<PersistentVolume[]> {
  const { mesos, marathon, timeoutSeconds, progress } = sources;
  const read = async () => {
    try {
      return select(await readVolumeInventory(mesos, marathon));
    } catch (error) {
      progress(`checking the persistent volumes of ${name}: ${(error as Error).message}`);
      throw error;
    }
  };
  return retry(read, { timeoutMs: timeoutSeconds * 1000, intervalMs: pollMs }).catch(({ message }: Error) => {
    // Naming a slave would not help: its drain needs the same services.
    const override = name.startsWith("pool:") ? `. ${howToAllow(stack, [name])}` : "";
    throw new Error(
      `cannot ${action}, because its persistent volumes are unknown: ${message}. It was not changed. Check the cluster with \`drover status ${stack}\` and retry${override}`,
    );
  });
}

function assertNoneLost({ name, stack, action }: Subject, volumes: readonly PersistentVolume[]): void {
  if (volumes.length === 0) return;
  throw new Error(
    `cannot ${action} without losing persistent volumes: ${volumes.map(describeVolume).join(", ")}. It was not changed. To keep the data, undo the change. ${howToAllow(stack, [name])}`,
  );
}

/** Protects the persistent volumes of the slaves that one run deletes or recreates, even unreachable ones. */
export class SlaveVolumeGuard {
  /** For each app whose volume this run may delete: the ids of the volumes that the app had at that time. */
  private readonly abandoned = new Map<string | undefined, ReadonlySet<string | undefined>>();

  /**
   * @returns the volumes that are lost with the slave, as far as they are known
   * @throws Error when the update does not name the slave, and volumes would be lost or are unknown
   */
  async check(sources: VolumeSources, slave: SshTarget, operation?: Operation): Promise<PersistentVolume[]> {
    const name = `slave:${slave.hostname}` as const;
    if (mayDelete(operation, name)) return this.abandon(sources, slave);
    const select = (inventory: VolumeInventory) => volumesOnSlave(inventory, slave);
    const subject = { name, stack: slave.stack, action: `delete or recreate ${slave.hostname}`, select };
    const volumes = await findVolumes(sources, subject);
    assertNoneLost(
      subject,
      volumes.filter((volume) => !this.isSubstitute(volume)),
    );
    return volumes;
  }

  private async abandon({ mesos, marathon }: VolumeSources, slave: SshTarget): Promise<PersistentVolume[]> {
    const { volumes } = await readVolumeInventory(mesos, marathon);
    const lost = volumes.filter(({ address }) => address === slave.address);
    for (const { app } of lost) {
      if (app === undefined || this.abandoned.has(app)) continue;
      this.abandoned.set(app, new Set(volumes.filter((volume) => volume.app === app).map(({ id }) => id)));
    }
    return lost;
  }

  /**
   * An app that loses its volume restarts on an empty one, often on a slave whose turn comes next. If that volume
   * counted, no rolling update with a persistent volume could finish.
   */
  private isSubstitute({ app, id }: PersistentVolume): boolean {
    return this.abandoned.get(app)?.has(id) === false;
  }
}

/**
 * Azure chooses which members of a scale set it deletes, so any volume in the pool is at risk.
 * @throws Error when the update does not name the pool, and it has volumes or they are unknown
 */
export async function assertPoolHasNoVolumes(
  sources: VolumeSources,
  { stack, pool }: { stack: string; pool: string },
  operation?: Operation,
): Promise<void> {
  const name = `pool:${pool}` as const;
  if (mayDelete(operation, name)) return;
  const select = (inventory: VolumeInventory) => volumesInPool(inventory, pool);
  const subject = { name, stack, action: `delete or recreate slaves of the pool ${pool}`, select };
  assertNoneLost(subject, await findVolumes(sources, subject));
}
