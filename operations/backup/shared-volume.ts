import type { Readable } from "node:stream";
import { sharedVolume } from "@drover/lib/shared-volume";
import type { SshTarget } from "../ssh/connection";
import { copyTimeoutMs, onAnyCore, runScript, streamScript } from "./access";

const mountTimeoutMs = 120_000;

/** Runs `command` in the volume's root, which is mounted for that long. */
export function inVolume(command: string): string {
  return `at=$(mktemp -d /run/drover-backup.XXXXXX)
trap 'cd /; umount "$at" 2>/dev/null || true; rmdir "$at"' EXIT
trap '' PIPE
mount -t glusterfs localhost:/${sharedVolume.name} "$at"
grep -q " $at fuse.glusterfs " /proc/mounts
cd "$at"
${command}`;
}

/**
 * Archives the working directory. GNU tar exits with 1 when a file changes or disappears while it is read, which is
 * normal on a volume in use. Real failures exit with 2. A stable order lets restic deduplicate the archive.
 */
export const archiveCommand = "tar --numeric-owner --sort=name --exclude=./.trashcan -b 256 -cf - . || [ $? -eq 1 ]";

/** The first core machine that can mount the volume. */
export function machineWithVolume(core: readonly SshTarget[]): Promise<SshTarget> {
  return onAnyCore(core, async (machine) => {
    await runScript(machine, inVolume("true"), mountTimeoutMs);
    return machine;
  });
}

/** Streams the shared volume as a tar archive. GlusterFS has no snapshot here: each file is saved as it is when read. */
export async function readSharedVolume(core: readonly SshTarget[]): Promise<Readable> {
  return streamScript(await machineWithVolume(core), inVolume(archiveCommand));
}

/** Extracts a tar archive into the shared volume. Files that are not in the archive stay. */
export async function restoreSharedVolume(core: readonly SshTarget[], tar: Readable): Promise<void> {
  // runScript reports an error that happens before it starts.
  tar.on("error", () => {});
  try {
    const script = inVolume("tar --numeric-owner --ignore-zeros -xpf -");
    await runScript(await machineWithVolume(core), script, copyTimeoutMs, tar);
  } catch (error) {
    throw new Error(`cannot restore the shared volume: ${(error as Error).message}`);
  } finally {
    tar.destroy();
  }
}
