import type { SshTarget } from "../ssh/connection";
import { shellWord } from "../ssh/shell";
import type { ReportedVolume } from "../volume-report";
import { type Inventory, readInventory, slaveFor } from "../volumes/block-inventory";
import type { SavedBlockVolume } from "./contents";
import { copyTimeoutMs, type MachineAccess, runScript, streamScript } from "./machine-access";
import type { VolumeSource } from "./save-volume";
import { temporaryPrefix } from "./service";
import { tarOptions, type VolumeFolder, withSlowAttach } from "./volume-folder";

const cleanUpTimeoutMs = 600_000;

export async function listBlockVolumes(access: MachineAccess): Promise<ReportedVolume[]> {
  return (await readInventory(access)).volumes;
}

/**
 * Docker waits for a volume's creation for 2 minutes, and for its removal for 1, but a cloud can take hours to copy a
 * snapshot. The driver's own commands wait for that. Drivers before 0.3.0 lack them, and print their usage.
 */
const preamble = `driver() { docker exec volumes node /usr/local/lib/drover/volumes.cjs "$@"; }
if_known() { problem=$(driver "$@" 2>&1) || case $problem in "use: "*) ;; *) echo "$problem" >&2; return 1 ;; esac; }
discard() {
  { docker rm -f "$1" || true; if_known remove "$1" || true; docker volume rm -f "$1" || true; driver remove-snapshot "$1" || true; } >/dev/null 2>&1
}`;

/** Without access times and process ids in its headers, an unchanged file gives the same bytes in every archive. */
const stableFormat = "--sort=name --format=posix --pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime";

/** A temporary copy of a volume. It has the original's inode numbers and times, so restic recognizes unchanged files. */
function copyOf(machine: SshTarget, { name, sizeGb, fs }: ReportedVolume, copy: string): Required<VolumeFolder> {
  const options = ['snapshot="$source"', `size=${Math.ceil(sizeGb)}`, `fs=${shellWord(fs)}`];
  return {
    machine,
    open: `${preamble}
source=${shellWord(copy)}
driver snapshot ${shellWord(name)} "$source" >/dev/null
if_known create "$source" ${options.join(" ")}
docker volume create -d rexray ${options.map((option) => `-o ${option}`).join(" ")} "$source" >/dev/null`,
    close: `discard ${shellWord(copy)}`,
  };
}

/**
 * A volume where the driver has mounted it for a running container. A second user would keep the volume from the app's
 * next task, so the one that gets this folder is killed when that container exits. The link keeps Docker from creating an
 * empty directory if that has just happened.
 */
export function mountedFolder(machine: SshTarget, volume: string): VolumeFolder {
  return {
    machine,
    open: `source=/run/$name
user=$(docker ps -q --filter volume=${shellWord(volume)} | head -n 1)
[ -n "$user" ] || { echo "its container has stopped" >&2; exit 1; }
pid=$(docker inspect -f '{{.State.Pid}}' "$user")
ln -s ${shellWord(`/var/lib/drover/volumes/${volume}/data`)} "$source"
{ while [ -d "/proc/$pid" ] && [ -L "$source" ]; do sleep 0.5; done
  while [ -L "$source" ]; do docker rm -f "$name" || true; sleep 0.5; done; } >/dev/null 2>&1 3<&- &`,
    close: `rm -f "/run/$name"`,
  };
}

/** Archives a copy of a volume. The slave cleans up by itself, even if the connection breaks. */
function tarScript({ open, close }: Required<VolumeFolder>): string {
  return `image=$(docker inspect -f '{{.Image}}' volumes)
trap ${shellWord(close)} EXIT
trap '' PIPE
${open}
name=$source
${withSlowAttach(`docker run -d --rm --name "$name" --network none -v "$source:/volume:ro,nocopy" --entrypoint sleep "$image" ${copyTimeoutMs / 1000} >/dev/null`)}
folder=/proc/$(docker inspect -f '{{.State.Pid}}' "$source")/root/volume
tar ${tarOptions} ${stableFormat} --sparse -b 256 -C "$folder" -cf - .
docker inspect -f '{{.State.Running}}' "$source" | grep -q true || { echo "the copy was detached early" >&2; exit 1; }`;
}

/**
 * A volume's files at one instant, as a power failure would have left them. That needs a snapshot unless the volume is
 * mounted and nothing writes to it.
 * @param label unique to this attempt; starts with the backup's id
 */
export function blockSource(
  access: MachineAccess,
  inventory: Inventory,
  volume: ReportedVolume,
  label: string,
): VolumeSource {
  const folder = copyOf(access.slave(slaveFor(inventory, volume)), volume, temporaryPrefix + label);
  return {
    what: `block volume ${volume.name}`,
    name: `volume-${volume.name}`,
    folder,
    original: volume.holder && mountedFolder(folder.machine, volume.name),
    tar: () => streamScript(folder.machine, tarScript(folder)),
  };
}

export async function removeLeftovers(access: MachineAccess, inventory: Inventory): Promise<void> {
  if (inventory.leftovers.length === 0) return;
  const script = [preamble, ...inventory.leftovers.map((name) => `discard ${shellWord(name)}`)].join("\n");
  await runScript(access.slave(slaveFor(inventory)), script, cleanUpTimeoutMs);
}

/** A volume to restore. Docker mounts it, so that the driver's single-writer rule and its fencing apply. */
export function writableFolder(machine: SshTarget, saved: SavedBlockVolume, exists: boolean): VolumeFolder {
  const { name, sizeGb, fs, encrypted } = saved;
  const options = `-o size=${Math.ceil(sizeGb)} -o fs=${fs}${encrypted ? " -o encrypted=true" : ""}`;
  return {
    machine,
    open: `source=${shellWord(name)}
${exists ? "" : `docker volume create -d rexray ${options} "$source" >/dev/null`}
case $(docker volume inspect -f '{{.Driver}}' "$source") in
  rexray|drover) ;;
  *) echo "Docker does not know $source as a block volume on this slave" >&2; exit 1 ;;
esac`,
  };
}

/** @throws Error when the saved files may not fit into a volume that is smaller than the saved one */
export function assertFits(saved: SavedBlockVolume, existing: ReportedVolume): void {
  if (existing.sizeGb < saved.sizeGb && saved.bytes > existing.sizeGb * 0.8 * 1024 ** 3) {
    throw new Error(`it has ${existing.sizeGb} GB and had ${saved.sizeGb} GB in the backup. Grow it first`);
  }
}
