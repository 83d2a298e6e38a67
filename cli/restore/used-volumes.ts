import { assertFits } from "@drover/lib/backup/block-volumes";
import type { SavedBlockVolume } from "@drover/lib/backup/contents";
import { type MachineAccess, runScript } from "@drover/lib/backup/machine-access";
import { poll } from "@drover/lib/poll";
import { shellWord } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { ReportedVolume } from "@drover/lib/volume-report";
import { type Inventory, readInventory, slaveFor } from "@drover/lib/volumes/block-inventory";

/** Attaching takes some clouds minutes. */
const probeTimeoutMs = 600_000;

/** Prints `empty` only if no container uses the volume and it has no files. */
function probeScript(name: string): string {
  return `volume=${shellWord(name)}
users=$(docker ps -q --filter volume="$volume")
[ -z "$users" ] || exit 0
case $(docker volume inspect -f '{{.Driver}}' "$volume") in rexray|drover) ;; *) exit 1 ;; esac
image=$(docker inspect -f '{{.Image}}' volumes)
file=$(docker run --rm --network none -v "$volume:/volume:ro,nocopy" --entrypoint find "$image" /volume -mindepth 1 -print -quit)
[ -n "$file" ] || echo empty`;
}

/** A volume that cannot be checked counts as used. */
async function isUsed(access: MachineAccess, inventory: Inventory, volume: ReportedVolume): Promise<boolean> {
  try {
    const slave = access.slave(slaveFor(inventory, volume));
    return (await runScript(slave, probeScript(volume.name), probeTimeoutMs)).trim() !== "empty";
  } catch {
    return true;
  }
}

/** Those of the named block volumes that exist, and have files or a running container. */
export async function usedBlockVolumes(access: MachineAccess, names: readonly string[]): Promise<string[]> {
  const inventory = await readInventory(access);
  const used: string[] = [];
  // One at a time, because a cloud machine has few slots for disks.
  for (const volume of inventory.volumes.filter(({ name }) => names.includes(name))) {
    if (await isUsed(access, inventory, volume)) used.push(volume.name);
  }
  return used;
}

/** How long a container that was told to stop may keep its volume. */
const release = () => ({ timeoutMs: machineTimeout(60_000), intervalMs: 2_000 });

/** Why a saved volume cannot be written now; undefined if it can. */
export async function blockVolumeProblem(access: MachineAccess, saved: SavedBlockVolume): Promise<string | undefined> {
  const inventory = await readInventory(access);
  const existing = inventory.volumes.find(({ name }) => name === saved.name);
  if (!existing) return undefined;
  try {
    assertFits(saved, existing);
    const slave = access.slave(slaveFor(inventory, existing));
    const script = `docker ps -q --filter volume=${shellWord(saved.name)}`;
    const isFree = await poll(async () => (await runScript(slave, script, probeTimeoutMs)).trim() === "", release());
    return isFree ? undefined : `a container on ${slave.hostname} is using it`;
  } catch (error) {
    return (error as Error).message;
  }
}
