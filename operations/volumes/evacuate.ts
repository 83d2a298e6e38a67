import type { Member } from "@drover/lib/http/tunnel";
import type { MarathonClient } from "@drover/lib/marathon/client";
import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { CannotMove } from "@drover/lib/volumes/copy";
import {
  describeVolume,
  type PersistentVolume,
  readVolumeInventory,
  type VolumeInventory,
  volumesOnSlave,
} from "@drover/lib/volumes/persistent-inventory";
import { type MoveContext, moveVolumes, noMoveSupport, persistently } from "./move";

/**
 * Why a slave's persistent volumes cannot move to any other slave, with the fix. Undefined when they may.
 * @param willUpgradeMarathon for a check before an update, which replaces an old Marathon before any slave
 */
export function obstacleToMoving(
  inventory: VolumeInventory,
  slave: Member,
  willUpgradeMarathon = false,
): string | undefined {
  const volumes = volumesOnSlave(inventory, slave);
  if (volumes.length === 0) return undefined;
  if (!inventory.connected.has(slave.address)) {
    return `${slave.hostname} is unreachable, so they cannot be copied. Start the slave and its agent, then retry`;
  }
  const foreign = volumes.find(({ app }) => app === undefined);
  if (foreign) return `only Marathon's volumes can move. Move or destroy ${foreign.id} through its framework`;
  if (inventory.marathonError)
    return `Marathon is not responding (${inventory.marathonError.message}). See \`drover status\``;
  if (!inventory.instances) return willUpgradeMarathon ? undefined : noMoveSupport;
  const ownerOf = ({ id = "" }: PersistentVolume) =>
    inventory.instances?.find((each) => each.persistenceIds.includes(id));
  for (const volume of volumes) {
    const owner = ownerOf(volume);
    if (!owner) return `${volume.id} belongs to another Marathon. Move or destroy it there`;
    if (owner.status !== "unknown") continue;
    return `${describeVolume(volume)} is orphaned, so no app can take it along. Copy its files if you need them, then run \`drover volumes release ${owner.instanceId}\``;
  }
  return undefined;
}

/** Whether {@link moveVolumes} accepts the instance. */
export const isMovable = ({ status }: InstanceVolumes): boolean => ["in-use", "idle", "moved"].includes(status);

/**
 * Moves all persistent volumes off a slave, one instance at a time. Deactivate its agent first, or new ones may arrive.
 * @param onCannotMove by default it throws, before any volume has moved unless the cause is a lack of room. If it
 * returns, the other volumes still move.
 */
export async function evacuateVolumes(
  context: MoveContext,
  onCannotMove = (error: CannotMove): void => {
    throw error;
  },
): Promise<void> {
  const { cluster, mesos, source } = context;
  const inventory = await persistently(async () => {
    const read = await readVolumeInventory(mesos, cluster.marathon);
    if (read.marathonError) throw read.marathonError;
    return read;
  });
  const obstacle = obstacleToMoving(inventory, source);
  if (obstacle) onCannotMove(new CannotMove(`cannot move the persistent volumes of ${source.hostname}: ${obstacle}`));
  if (!inventory.connected.has(source.address)) return;
  for (const instance of inventory.instances?.filter(({ host }) => host === source.address) ?? []) {
    // An interrupted move to this slave would otherwise count as data until its lease expires.
    if (instance.status === "moving") await destroyVolumes(cluster.marathon, instance);
    else if (isMovable(instance)) {
      await moveVolumes(context, instance).catch((error: Error) => {
        if (!(error instanceof CannotMove)) throw error;
        onCannotMove(error);
      });
    }
  }
}

/** Has Marathon destroy an instance's volumes as soon as their agent offers them, even under a new agent id. */
export async function destroyVolumes(
  marathon: MarathonClient,
  { instanceId, appId, status }: InstanceVolumes,
): Promise<void> {
  if (status === "releasing") return;
  if (status === "moving") await marathon.call("DELETE", `/v2/volume-moves/${instanceId}`);
  else if (status === "unknown" || status === "moved") await marathon.releasePersistentVolume(instanceId);
  else await marathon.call("DELETE", `/v2/apps${appId}/tasks/${instanceId}`, { query: { wipe: "true" } });
}
