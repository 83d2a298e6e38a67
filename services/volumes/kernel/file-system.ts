import { mkdir, rmdir } from "node:fs/promises";
import type { FileSystem } from "@drover/lib/block-volume";
import type { Logger } from "@drover/lib/log";
import { BadRequest } from "../bad-request";
import { type CommandOptions, command } from "./command";

/** mkfs and fsck of a large disk may take minutes. */
const longTimeoutMs = 600_000;

/** blkid(8): nothing recognised on the device. */
const blkidNothing = 2;

/**
 * Identifies the file system on a device.
 * @returns undefined when the device has no signature at all
 * @throws BadRequest when it has a foreign signature; such a disk is never formatted
 */
export async function probe(device: string, options: CommandOptions = {}): Promise<FileSystem | undefined> {
  const { code, stdout } = await command("blkid", ["-p", "-o", "export", device], {
    ...options,
    codes: [0, blkidNothing],
  });
  const facts = new Map(stdout.split("\n").map((line) => line.split("=", 2) as [string, string]));
  const type = facts.get("TYPE");
  if (type === "ext4" || type === "xfs") return type;
  const other = type ?? facts.get("PTTYPE") ?? (code === 0 ? "something unknown" : undefined);
  // blkid knows file systems and partition tables; wipefs lists every signature of every kind.
  const signatures = (await command("wipefs", ["--no-act", "--noheadings", "--output", "TYPE", device], options))
    .stdout;
  const found = other ?? signatures.trim().split(/\s+/)[0];
  if (found) {
    throw new BadRequest(
      `${device} carries a signature of ${found}, which is neither ext4 nor xfs: it is neither mounted nor formatted; wipe it manually if its data is not needed`,
    );
  }
  return undefined;
}

/** Creates a file system, also over the remains of an interrupted format. Only format-once.ts may decide that. */
export async function format(device: string, fs: FileSystem, options: CommandOptions = {}): Promise<void> {
  const words =
    fs === "ext4" ? ["-q", "-F", "-E", "lazy_itable_init=1,lazy_journal_init=1", device] : ["-q", "-f", device];
  await command(`mkfs.${fs}`, words, { ...options, timeoutMs: longTimeoutMs });
}

/** e2fsck(8): 1 = errors were corrected. */
const e2fsckCorrected = 1;

/**
 * Checks a file system before it is mounted, and logs a journal replay. xfs has no such check, see fsck.xfs(8): the
 * mount replays its log, and rejects a damaged one.
 * @throws Error with the tool's output when a manual repair is needed
 */
export async function check(device: string, fs: FileSystem, log: Logger, options: CommandOptions = {}): Promise<void> {
  if (fs === "ext4") {
    const { code, output } = await command("e2fsck", ["-p", device], {
      ...options,
      timeoutMs: longTimeoutMs,
      codes: [0, e2fsckCorrected],
    });
    if (/recovering journal/.test(output)) log.warn({ device }, "the journal was replayed");
    else if (code === e2fsckCorrected) log.warn({ device, output: output.trim() }, "the file system was repaired");
    return;
  }
  const { output } = await command("xfs_logprint", ["-t", device], { ...options, codes: [0, 1] });
  if (/<DIRTY>/.test(output)) log.warn({ device }, "the journal is replayed by the mount");
}

/** A full repair of a large disk reads all its metadata. */
const repairTimeoutMs = 6 * 3_600_000;

/**
 * Checks an unmounted file system fully and repairs it. Both tools find a backup of a damaged superblock.
 * @returns the tool's report
 */
export async function repair(device: string, fs: FileSystem, options: CommandOptions = {}): Promise<string> {
  const limits = { ...options, timeoutMs: repairTimeoutMs };
  if (fs === "xfs") return (await command("xfs_repair", [device], limits)).output;
  return (await command("e2fsck", ["-f", "-y", device], { ...limits, codes: [0, e2fsckCorrected] })).output;
}

/** Mounts a device. xfs needs `nouuid`, because a volume from a snapshot has the original's UUID. */
export async function mount(
  device: string,
  fs: FileSystem,
  mountPoint: string,
  options: CommandOptions = {},
): Promise<void> {
  await mkdir(mountPoint, { recursive: true });
  const words = ["-t", fs, "-o", fs === "xfs" ? "nouuid,nodev" : "nodev", device, mountPoint];
  await command("mount", words, { ...options, timeoutMs: 110_000 });
}

/** Unmounts, which flushes all data, and removes the mount point. */
export async function unmount(mountPoint: string): Promise<void> {
  await command("umount", [mountPoint], { timeoutMs: 120_000 });
  await rmdir(mountPoint);
}

/** Grows an unmounted ext4 to its device's size. xfs grows only while it is mounted. */
export async function fillUnmounted(device: string, fs: FileSystem, options: CommandOptions = {}): Promise<void> {
  if (fs !== "ext4" || !(await hasUnusedSpace(device, options))) return;
  // resize2fs requires a full check first.
  await command("e2fsck", ["-f", "-p", device], { ...options, timeoutMs: longTimeoutMs, codes: [0, e2fsckCorrected] });
  await command("resize2fs", [device], { ...options, timeoutMs: longTimeoutMs });
}

async function hasUnusedSpace(device: string, options: CommandOptions): Promise<boolean> {
  const header = (await command("dumpe2fs", ["-h", device], options)).stdout;
  const blocks = Number(/^Block count:\s+(\d+)/m.exec(header)?.[1]);
  const blockBytes = Number(/^Block size:\s+(\d+)/m.exec(header)?.[1]);
  const deviceBytes = Number((await command("blockdev", ["--getsize64", device], options)).stdout);
  return Math.floor(deviceBytes / blockBytes) > blocks;
}

/** Grows a mounted file system to its device's size. For ext4 this needs CAP_SYS_RESOURCE. */
export async function fillMounted(device: string, fs: FileSystem, mountPoint: string): Promise<void> {
  if (fs === "ext4") await command("resize2fs", [device], { timeoutMs: longTimeoutMs });
  else await command("xfs_growfs", [mountPoint], { timeoutMs: longTimeoutMs });
}

/** Flushes a file system's cached writes. */
export async function writeOut(mountPoint: string): Promise<void> {
  await command("sync", ["--file-system", mountPoint], { timeoutMs: 120_000 });
}

/**
 * Shuts a file system down for all processes and mounts. It must stay mounted at `mountPoint` during the call, or the
 * machine's own file system below it would be shut down instead.
 */
export async function shutDown(mountPoint: string): Promise<void> {
  await command("xfs_io", ["-x", "-c", "shutdown", mountPoint], { timeoutMs: 5_000 });
}

/** Runs `work` while the file system is frozen: all data is on the device, and writers block. */
export async function whileFrozen<T>(mountPoint: string, work: () => Promise<T>): Promise<T> {
  await command("fsfreeze", ["--freeze", mountPoint]);
  try {
    return await work();
  } finally {
    await command("fsfreeze", ["--unfreeze", mountPoint]);
  }
}
