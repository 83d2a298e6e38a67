import type { MarathonClient } from "@drover/lib/marathon/client";
import type { MesosOperator } from "@drover/lib/mesos/operator";
import { retry } from "@drover/lib/poll";
import type { SshTarget } from "@drover/lib/ssh/connection";
import {
  describeVolume,
  type PersistentVolume,
  readVolumeInventory,
  type VolumeInventory,
  volumesInPool,
  volumesOnSlave,
} from "@drover/lib/volumes/persistent-inventory";
import { type DataName, howToAllow } from "../../stacks/delete-data";
import { mayDelete, type Operation } from "../operation";
import type { Progress } from "../progress";
import { obstacleToMoving } from "../volumes/evacuate";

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
}

const pollMs = 2_000;

/** @throws Error when the volumes are still unknown after the timeout */
async function inspect<T>(
  sources: VolumeSources,
  { name, stack, action }: Subject,
  select: (inventory: VolumeInventory) => T,
): Promise<T> {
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

/** @param remedy how to keep the data */
function assertNoneLost({ name, stack, action }: Subject, volumes: readonly PersistentVolume[], remedy: string): void {
  if (volumes.length === 0) return;
  throw new Error(
    `cannot ${action} without losing persistent volumes: ${volumes.map(describeVolume).join(", ")}. It was not changed. ${remedy}. ${howToAllow(stack, [name])}`,
  );
}

function subjectOf({ hostname, stack }: SshTarget): Subject {
  return { name: `slave:${hostname}`, stack, action: `delete or recreate ${hostname}` };
}

/** @throws Error while Marathon is unavailable, because only it knows which of the volumes have moved */
function confirmedVolumes(inventory: VolumeInventory, slave: SshTarget): PersistentVolume[] {
  const [volumes, { marathonError }] = [volumesOnSlave(inventory, slave), inventory];
  if (volumes.length > 0 && marathonError) throw new Error(`Marathon is not responding (${marathonError.message})`);
  return volumes;
}

/** Protects the persistent volumes of the slaves that one run deletes or recreates, even unreachable ones. */
export class SlaveVolumeGuard {
  /** For each app whose volume this run may delete: the ids of the volumes that the app had at that time. */
  private readonly abandoned = new Map<string | undefined, ReadonlySet<string | undefined>>();

  /**
   * Naming a slave deletes its volumes. `confirmRemoval` names none, so it permits deleting only those that cannot move.
   * @returns whether the slave has volumes to move
   * @throws Error when they cannot move or are unknown, and the update does not permit their deletion
   */
  async assertCanEmpty(sources: VolumeSources, slave: SshTarget, operation?: Operation): Promise<boolean> {
    const subject = subjectOf(slave);
    if (operation?.kind === "update" && operation.environment.policy.deleteData.includes(subject.name)) {
      await this.abandon(sources, slave);
      return false;
    }
    const { volumes, obstacle, someCanMove } = await inspect(sources, subject, (inventory) => ({
      volumes: confirmedVolumes(inventory, slave),
      obstacle: obstacleToMoving(inventory, slave),
      someCanMove: inventory.connected.has(slave.address) && inventory.instances !== undefined,
    }));
    // A destroy runs no program, so the other slaves are unknown.
    const reason =
      obstacle ??
      (operation?.kind === "update"
        ? undefined
        : `only an update moves them. Run \`drover volumes move --from ${slave.hostname}\` first`);
    if (reason === undefined) return volumes.length > 0;
    if (mayDelete(operation, subject.name)) return someCanMove;
    assertNoneLost(subject, this.withoutSubstitutes(volumes), `They cannot move: ${reason}`);
    return false;
  }

  /**
   * The last check, once the volumes have moved and no new one can arrive.
   * @returns the volumes that are lost with the slave, as far as they are known
   * @throws Error when the update does not name the slave, and volumes would be lost or are unknown
   */
  async check(sources: VolumeSources, slave: SshTarget, operation?: Operation): Promise<PersistentVolume[]> {
    const subject = subjectOf(slave);
    if (mayDelete(operation, subject.name)) return this.abandon(sources, slave);
    const volumes = await inspect(sources, subject, (inventory) => confirmedVolumes(inventory, slave));
    const remedy = `To keep the data, run \`drover volumes move --from ${slave.hostname}\` and retry`;
    assertNoneLost(subject, this.withoutSubstitutes(volumes), remedy);
    return volumes;
  }

  private async abandon({ mesos, marathon }: VolumeSources, slave: SshTarget): Promise<PersistentVolume[]> {
    const { volumes, instances, marathonError } = await readVolumeInventory(mesos, marathon);
    const lost = volumes.filter(({ address }) => address === slave.address);
    // A move gives a volume a new id, so it would pass for a substitute. Real substitutes can simply move too.
    if (instances || marathonError) return lost;
    for (const { app } of lost) {
      if (app === undefined || this.abandoned.has(app)) continue;
      this.abandoned.set(app, new Set(volumes.filter((volume) => volume.app === app).map(({ id }) => id)));
    }
    return lost;
  }

  /**
   * An app that loses its volume restarts on an empty one, often on a slave whose turn comes next. With a Marathon
   * that cannot move volumes, no rolling update could finish if that volume counted.
   */
  private withoutSubstitutes(volumes: readonly PersistentVolume[]): PersistentVolume[] {
    return volumes.filter(({ app, id }) => this.abandoned.get(app)?.has(id) !== false);
  }
}

/** Completes "to keep the data, …". */
export const howToLeavePool =
  "first move the volumes to a slave of another pool with `drover volumes move <app> --to <slave>`";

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
  const subject = { name, stack, action: `delete or recreate slaves of the pool ${pool}` };
  const volumes = await inspect(sources, subject, (inventory) => volumesInPool(inventory, pool));
  assertNoneLost(subject, volumes, `To keep the data, ${howToLeavePool}`);
}
