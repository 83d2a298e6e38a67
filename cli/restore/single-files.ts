import { mountedFolder, writableFolder } from "@drover/lib/backup/block-volumes";
import { runScript } from "@drover/lib/backup/machine-access";
import { isOwned, readPersistentVolumes } from "@drover/lib/backup/persistent-volumes";
import { sharedFolder } from "@drover/lib/backup/shared-volume";
import type { VolumeFolder } from "@drover/lib/backup/volume-folder";
import { sharedVolume } from "@drover/lib/shared-volume";
import { shellWord } from "@drover/lib/ssh/shell";
import { readInventory, slaveFor } from "@drover/lib/volumes/block-inventory";
import { displayPath, type SavedPath } from "../backup/saved-files";
import { type CopyContext, folderFor, writeVolume } from "./write-volume";

/** Where the cluster has the volume that a path was saved from. @throws Error when it has none */
export async function presentFolder({ access }: CopyContext, saved: SavedPath): Promise<VolumeFolder> {
  if (saved.kind === "shared") {
    const folder = await sharedFolder(access);
    if (folder) return folder;
    throw new Error(`no slave is available to write to ${sharedVolume.mountPoint}`);
  }
  if (saved.kind === "block") {
    const { name } = saved.archive;
    const inventory = await readInventory(access);
    const volume = inventory.volumes.find((each) => each.name === name);
    if (!volume) throw new Error(`the cluster has no block volume ${name}. Restore all of it with --volume ${name}`);
    const machine = access.slave(slaveFor(inventory, volume));
    const users = await runScript(machine, `docker ps -q --filter volume=${shellWord(name)}`, 60_000);
    if (users.trim() === "") return writableFolder(machine, saved.archive, true);
    // The driver mounts a volume for one container only, so the files go to the mount that the app has.
    return mountedFolder(machine, name);
  }
  const { app, instanceId } = saved.archive;
  const { instances = [] } = await readPersistentVolumes(access.core);
  const owned = instances.filter((each) => each.appId === app && isOwned(each));
  const owner = owned.find((each) => each.instanceId === instanceId) ?? (owned.length === 1 ? owned[0] : undefined);
  if (owner) return folderFor(access, saved.archive, owner);
  throw new Error(
    owned.length === 0
      ? `${app} has no persistent volumes. Restore it with --app ${app}`
      : `the saved instance of ${app} was moved or replaced, so it is not known which of its ${owned.length} instances the files belong to. Copy them to this host with: drover backups --files ${displayPath(saved)} --to <folder>`,
  );
}

/** Overwrites a file, or the saved files of a directory, while the volume's app keeps running. Other files stay. */
export function restoreSavedPath(context: CopyContext, saved: SavedPath, folder: VolumeFolder): Promise<void> {
  const what = displayPath(saved);
  return writeVolume(context, what, saved.archive, folder, saved.path).catch(({ message }: Error) => {
    throw new Error(`cannot restore ${what}: ${message}`);
  });
}
