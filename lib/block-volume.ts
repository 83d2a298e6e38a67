/** Volume names that are valid on every cloud, as a directory and in ZooKeeper. Names are case-insensitive. */
export const volumeNamePattern = /^[a-z0-9][a-z0-9_-]*(\.[a-z0-9_-]+)*$/;

/** The length of the names that Docker generates for anonymous volumes. The lowest cloud limit is Azure's 80. */
export const maxVolumeName = 64;

export const fileSystems = ["ext4", "xfs"] as const;
export type FileSystem = (typeof fileSystems)[number];

/** The largest volume that any supported cloud offers: 64 TB. */
export const maxSizeGb = 65_536;

/** Keys of a volume's tags (Azure) or metadata (OpenStack): its cluster, and the file system to format it with. */
export const clusterTag = "drover-cluster";
export const fsTag = "drover-fs";

/** The tag or metadata key in which the volume driver records that it has formatted a volume. */
export const formattedTag = "drover-formatted";

/** The tags that assign a volume to a cluster. The volume driver ignores volumes of other clusters. */
export function volumeTags(cluster: string, fs: FileSystem): Record<string, string> {
  return { [clusterTag]: cluster, [fsTag]: fs };
}

/** On the `docker` cloud: the directory of image files that all slaves share. */
export const blockStoreFolder = "/var/lib/drover/block-store";

/** Loop device access for a container: the control device, and every loop device because any of them may be free. */
export const loopControl = "/dev/loop-control";
export const loopDeviceRule = "b 7:* rwm";
