import { dirname } from "node:path/posix";
import { shellWord } from "@drover/lib/ssh/shell";
import type { VolumeInfo, WantedVolume } from "../../../operations/gluster/parse";
import type { GlusterServer } from "../../../operations/gluster/server";

/** Disk space that the volume leaves to the services which share its bricks' disks. */
export interface Reserve {
  /** Default: {@link marginBytes} derives it from each disk's size. */
  gb?: number;
  /** The user and the group that may use ext4's reserved blocks. */
  uid: number;
  gid: number;
}

/** A brick's file system, in bytes. */
export interface Disk {
  size: number;
  /** Free space, including the file system's reserved blocks. */
  free: number;
  /** Free space for unprivileged users. */
  available: number;
}

const MB = 1024 ** 2;
const GB = 1024 ** 3;

/** The label of the data disks that Drover formats. Other file systems are the user's, and are not tuned. */
const OWN_DISK_LABEL = "drover-data";

const GLUSTERD_DROP_IN = "/etc/systemd/system/glusterd.service.d/drover-reserve.conf";

/** The space that stays available: by default 5% of the disk, from 1 to 10 GB, and never more than a quarter of it. */
function marginBytes(size: number, gb: number | undefined): number {
  return gb === undefined ? Math.min(Math.max(size / 20, GB), 10 * GB, size / 4) : gb * GB;
}

/**
 * The value of `storage.reserve`, which is the same for all bricks. GlusterFS counts a file system's reserved blocks as
 * free, so the margin is added to them.
 * @throws Error when the volume would have no space at all
 */
export function storageReserve(disks: readonly Disk[], gb: number | undefined): string {
  const needs = disks.map(({ size, free, available }) => {
    // A full disk does not show how many blocks are reserved. 5% is ext4's default.
    const reserved = available > 0 ? free - available : Math.max(free, size / 20);
    return reserved + marginBytes(size, gb);
  });
  const smallest = Math.min(...disks.map(({ size }) => size));
  // By default, the needs of a much larger disk take at most half of the smallest one.
  const limit = gb === undefined ? Math.max(smallest / 2, Math.min(...needs)) : Number.POSITIVE_INFINITY;
  const bytes = Math.min(Math.max(...needs), limit);
  if (bytes >= smallest) {
    const [wanted, size] = [bytes, smallest].map((each) => `${(each / GB).toFixed(1)} GB`);
    throw new Error(
      `cannot reserve ${wanted} on a data disk of ${size}: the shared volume would have no space. Lower drover:sharedVolume.reserveGb`,
    );
  }
  return `${Math.ceil(bytes / MB)}MB`;
}

async function readDisk(server: GlusterServer, folder: string): Promise<Disk> {
  const numbers = await server.root(`stat -f -c '%S %b %f %a' ${folder}`);
  const [block = 0, size = 0, free = 0, available = 0] = numbers.trim().split(" ").map(Number);
  return { size: size * block, free: free * block, available: available * block };
}

/**
 * GlusterFS checks `storage.reserve` only every 5 s, and one `fallocate` can take the whole disk. On Drover's own disks the
 * kernel therefore enforces a second reserve: ext4's reserved blocks (1%) go to the quorum's user and group instead of root,
 * and bricks lose the capability that overrides this. Bricks that already run keep it until their machine restarts.
 *
 * Call this before the volume is created: glusterd is only restarted while it has no volume.
 */
export async function reserveBlocks(server: GlusterServer, brickFolder: string, { uid, gid }: Reserve): Promise<void> {
  const folder = shellWord(dirname(brickFolder));
  const options = `resuid=${uid},resgid=${gid}`;
  await server.root(`mkdir -p ${folder}
mounted() { findmnt -n -o "$1" --target ${folder} | tail -n 1; }
[ "$(e2label "$(mounted SOURCE)" 2>/dev/null)" = ${OWN_DISK_LABEL} ] || exit 0
disk=$(mounted TARGET)
sed -i -E "\\#resuid=#! s#^(\\S+ $disk ext4 \\S+)#\\1,${options}#" /etc/fstab
mount -o remount,${options} "$disk"
[ ! -s ${GLUSTERD_DROP_IN} ] || exit 0
mkdir -p ${dirname(GLUSTERD_DROP_IN)}
printf '[Service]\\nCapabilityBoundingSet=~CAP_SYS_RESOURCE\\n' > ${GLUSTERD_DROP_IN}
systemctl daemon-reload
[ -n "$(ls /var/lib/glusterd/vols 2>/dev/null)" ] || systemctl try-restart glusterd`);
}

/** Sets `storage.reserve` for the bricks' disks. */
export async function reserveSpace(
  anchor: GlusterServer,
  bricks: readonly GlusterServer[],
  { name, brickFolder }: WantedVolume,
  { gb }: Reserve,
  info: VolumeInfo,
): Promise<void> {
  const disks = await Promise.all(bricks.map((server) => readDisk(server, shellWord(dirname(brickFolder)))));
  const value = storageReserve(disks, gb);
  if (info.options["storage.reserve"] !== value) await anchor.gluster("volume", "set", name, "storage.reserve", value);
}
