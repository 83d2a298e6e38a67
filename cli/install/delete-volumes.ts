import { machineAccess } from "../backup/access";
import type { RunningCluster } from "../cluster/cluster";
import { BlockStorage } from "../volumes/block-storage";

/** Deletes a block volume. */
export function deleteBlockVolume({ name, outputs }: RunningCluster, volume: string): Promise<void> {
  return new BlockStorage(machineAccess(name, outputs)).remove(volume);
}
