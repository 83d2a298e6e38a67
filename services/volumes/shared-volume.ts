import { sharedVolume } from "@drover/lib/shared-volume";
import type { SharedVolumeState } from "@drover/lib/volume-report";
import { command } from "./kernel/command";

/** The mount point on the machine, reached through the machine's first process. */
const mountPoint = `/proc/1/root${sharedVolume.mountPoint}`;

/**
 * Prints block size, blocks and free blocks, then a line for each copy from a hidden folder of GlusterFS' client. It uses
 * `stat`, because `df` rejects a mount that is missing from this container's mount table.
 */
const probeScript = `timeout 2 stat --file-system --format='%S %b %f' ${mountPoint} &&
timeout 2 grep -h '^connected' ${mountPoint}/.meta/graphs/active/${sharedVolume.name}-client-*/private`;

/** A volume without servers blocks its callers, so the query runs in a child process with a timeout. */
const responseTimeoutMs = 5_000;

const gb = 1024 ** 3;

/** Parses what {@link probeScript} prints; undefined when it has no sizes. */
export function parseProbe(text: string): SharedVolumeState | undefined {
  const [space = "", ...copies] = text.trim().split("\n");
  if (!/^\d+ \d+ \d+$/.test(space)) return undefined;
  const [blockBytes = 0, blocks = 0, free = 0] = space.split(" ").map(Number);
  const reached = copies.filter((line) => line.endsWith("1")).length;
  const toGb = (count: number) => (count * blockBytes) / gb;
  return { sizeGb: toGb(blocks), usedGb: toGb(blocks - free), copies: copies.length, reached };
}

/** The shared volume as this slave sees it; undefined if there is none, or it does not respond. */
export async function probeSharedVolume(): Promise<SharedVolumeState | undefined> {
  // Without the client there is no such folder, and grep fails.
  const seen = await command("sh", ["-c", probeScript], { timeoutMs: responseTimeoutMs }).catch(() => undefined);
  return seen && parseProbe(seen.stdout);
}
