import { randomBytes } from "node:crypto";
import type { Readable } from "node:stream";
import { assertFits, writableFolder } from "@drover/lib/backup/block-volumes";
import {
  type Archive,
  type Backup,
  rootOf,
  type SavedBlockVolume,
  type SavedPersistentVolume,
} from "@drover/lib/backup/contents";
import { copyTimeoutMs, type MachineAccess, runScript } from "@drover/lib/backup/machine-access";
import { containerPathOf, describePersistent, persistentFolder } from "@drover/lib/backup/persistent-volumes";
import { counted, withProgress } from "@drover/lib/backup/progress";
import { failWithErrors, NeedsTar, type ResticJob } from "@drover/lib/backup/slave-restic";
import { containerScript, tarOptions, type VolumeFolder } from "@drover/lib/backup/volume-folder";
import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { shellCommand } from "@drover/lib/ssh/shell";
import { readInventory, slaveFor } from "@drover/lib/volumes/block-inventory";
import { resticPattern, tarMember } from "../backup/saved-files";

/** What copying from a backup to a cluster needs. */
export interface CopyContext {
  access: MachineAccess;
  backup: Pick<Backup, "read" | "volumes">;
  progress(line: string): void;
}

export interface Copy<T> {
  what: string;
  archive: Archive;
  /** For restic on a slave. Undefined if there is none. */
  job: (snapshot: string) => Promise<(Omit<ResticJob, "onMessage"> & Partial<ResticJob>) | undefined>;
  /** The result once the job has succeeded. */
  result: () => T;
  /** Does the same with the archive's tar stream. */
  withTar: (read: () => Readable) => Promise<T>;
}

/** Has restic on a slave read a snapshot. An archive that is none, or that the slave cannot read, passes through here. */
export function copyArchive<T>(context: CopyContext, { what, archive, job, result, withTar }: Copy<T>): Promise<T> {
  const { backup, progress } = context;
  return withProgress(progress, what, async (count) => {
    const run = archive.snapshot && backup.volumes && (await job(archive.snapshot));
    try {
      if (run && backup.volumes) {
        await (await backup.volumes()).runOnSlave({
          ...run,
          onMessage(message) {
            if (message.message_type === "status") count(Number(message.bytes_restored ?? 0));
            run.onMessage?.(message);
          },
        });
        return result();
      }
    } catch (error) {
      if (!(error instanceof NeedsTar)) throw error;
      progress(`warning: ${what} is copied without hard links, holes and special files: ${error.message}`);
    }
    return withTar(() => counted(backup.read(archive), count));
  });
}

/** A shell command that runs `restic restore` into /volume, and prints its errors as text. */
export function resticRestore(snapshot: string, ...options: string[]): string {
  return `${shellCommand(["restic", "restore", "--no-lock", "--json", "--target=/", ...options, snapshot])} 2>/tmp/errors || ${failWithErrors}`;
}

/**
 * Writes an archive's files into a volume.
 * @param only a file or directory to write, from the volume's root. Without it, all other files are deleted first
 */
export function writeVolume(context: CopyContext, what: string, archive: Archive, folder: VolumeFolder, only?: string) {
  const clear = only === undefined ? "find /volume -mindepth 1 -delete" : ":";
  const root = rootOf(archive);
  const member = shellCommand(tarMember(archive, only ?? ""));
  const extract = `tar ${tarOptions} --ignore-zeros -C ${root === "." ? "/volume" : "/"} -xpf - ${member}`;
  return copyArchive(context, {
    what,
    archive,
    job: async (snapshot) => ({
      folder,
      purpose: "restore",
      // Nothing is deleted unless the snapshot can be opened.
      command: `restic cat --no-lock snapshot ${snapshot} >/dev/null
${clear}
${resticRestore(snapshot, "--sparse", ...(only ? [`--include=${resticPattern(only)}`] : []))}
sync -f /volume`,
    }),
    result() {},
    async withTar(read) {
      const name = `drover-restore-${randomBytes(8).toString("hex")}`;
      const script = containerScript(folder, { name, mode: "rw", command: `${clear}; ${extract}; sync -f /volume` });
      await runScript(folder.machine, script, copyTimeoutMs, read());
    },
  });
}

/**
 * Replaces all files of a block volume, and creates the volume if it is missing.
 * @throws Error, before anything is deleted, when a container uses the volume or the volume is too small
 */
export async function restoreBlockVolume(context: CopyContext, saved: SavedBlockVolume): Promise<void> {
  try {
    const inventory = await readInventory(context.access);
    const existing = inventory.volumes.find(({ name }) => name === saved.name);
    if (existing) assertFits(saved, existing);
    const folder = writableFolder(context.access.slave(slaveFor(inventory, existing)), saved, existing !== undefined);
    await writeVolume(context, `block volume ${saved.name}`, saved, folder);
  } catch (error) {
    throw new Error(`cannot restore block volume ${saved.name}: ${(error as Error).message}`);
  }
}

/** The directory of the instance's volume that corresponds to a saved one. */
export function folderFor(access: MachineAccess, saved: SavedPersistentVolume, owner: InstanceVolumes): VolumeFolder {
  const id = owner.persistenceIds.find((each) => containerPathOf(each) === saved.path);
  if (id === undefined) throw new Error(`${owner.instanceId} has no volume "${saved.path}"`);
  return persistentFolder(access, owner, id);
}

/** Replaces all files of one volume of an instance that has no task. */
export async function restorePersistentVolume(
  context: CopyContext,
  saved: SavedPersistentVolume,
  owner: InstanceVolumes,
): Promise<void> {
  const what = describePersistent(saved);
  try {
    await writeVolume(context, what, saved, folderFor(context.access, saved, owner));
  } catch (error) {
    throw new Error(`cannot restore ${what}: ${(error as Error).message}`);
  }
}
