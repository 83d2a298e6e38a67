/** What a block volume may be called: the same to every cloud, as a folder and in ZooKeeper. Case makes no difference. */
export const volumeNamePattern = /^[a-z0-9][a-z0-9_-]*(\.[a-z0-9_-]+)*$/;

/** What Docker itself makes up for a volume without a name; the shortest limit of the clouds is Azure's, 80. */
export const maxVolumeName = 64;

/** File systems that can be made. */
export const fileSystems = ["ext4", "xfs"] as const;
export type FileSystem = (typeof fileSystems)[number];

/** The largest volume that any of the clouds makes: 64 TB. */
export const maxSizeGb = 65_536;

/** Tags (Azure) or metadata (OpenStack) of a volume: whose it is, and what a blank one is formatted with. */
export const clusterMark = "drover-cluster";
export const fsMark = "drover-fs";

/** The tag or metadata key in which the volume driver records that it has formatted a volume. */
export const formattedMark = "drover-formatted";

/** Says whose a volume is, to the driver of that cluster, which sees no other. */
export function volumeMarks(cluster: string, fs: FileSystem): Record<string, string> {
  return { [clusterMark]: cluster, [fsMark]: fs };
}

/** cloud `docker`: the folder of image files that all slaves share. */
export const blockStoreFolder = "/var/lib/drover/block-store";

/** What a container needs to use loop devices: to ask for a free one, and all of them, since any may be free. */
export const loopControl = "/dev/loop-control";
export const loopDeviceRule = "b 7:* rwm";
