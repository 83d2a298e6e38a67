import { addAbortSignal, type Readable } from "node:stream";
import { shellCommand } from "../ssh/shell";
import type { Archive } from "./contents";
import { type BackupLabel, type Destination, tagsOf } from "./destination";
import { counted, withProgress } from "./progress";
import { failWithErrors, NeedsTar, type ResticMessage } from "./slave-restic";
import type { VolumeFolder } from "./volume-folder";

/** A volume, and the ways to read it. */
export interface VolumeSource {
  /** For messages. */
  what: string;
  /** The same in every backup: restic reads only the files that differ from the last snapshot of this name. */
  name: string;
  /** Undefined if no slave can read the volume. */
  folder?: VolumeFolder;
  /** The volume itself, where `folder` is a copy. What is read there counts only if no file changes meanwhile. */
  original?: VolumeFolder;
  /** Paths from the volume's root to leave out. */
  exclude?: readonly string[];
  /** Read again until no file has changed meanwhile, for a volume without snapshots whose files belong together. */
  untilStable?: boolean;
  /** `tar` does not need the slave of `folder`, so it is tried after any failure there. */
  hasTarElsewhere?: boolean;
  tar(): Promise<Readable> | Readable;
}

export interface SavedVolume extends Archive {
  /** The bytes that the destination did not have yet. */
  addedBytes: number;
  changing?: boolean;
  /** Paths that exist, but could not be read. */
  missed?: string[];
}

export interface SaveContext {
  destination: Destination;
  label: BackupLabel;
  progress(line: string): void;
  signal: AbortSignal;
}

/** Later passes read only what has changed, so each is shorter and more likely to be undisturbed. */
const passes = 3;

/** Any write changes this. One through a memory mapping does so only if its page is clean, hence each `sync` below. */
const fingerprint = `fingerprint() { find /volume -printf '%i %C@ %s\\n' 2>&1 | sha256sum; }`;
const isUnchanged = `[ "$(fingerprint)" = "$before" ]`;
const reportChanging = `echo '{"message_type":"changing"}'`;

/**
 * restic exits with 3 if it could not read some files. That is normal only for those that were deleted meanwhile.
 * @param meanwhile runs in the background, with restic's `$pid`
 */
function resticBackup({ name, exclude = [] }: VolumeSource, label: BackupLabel, meanwhile = ":"): string {
  const excluded = exclude.map((path) => `--exclude=/volume/${path}`);
  const options = ["--host", name, "--tag", tagsOf(label).join(","), ...excluded];
  return `restic backup --json --retry-lock 10m ${shellCommand(options)} /volume 2>/tmp/all-errors &
pid=$! status=0
{ ${meanwhile}; } &
wait $pid || status=$?
if [ $status -ne 0 ]; then
  cp /tmp/all-errors /tmp/errors
  [ $status -ne 3 ] || sed -i -E '/no such file or directory|stale (NFS )?file handle|at least one source file/d' /tmp/errors
  [ $status -eq 3 ] || [ -s /tmp/errors ] || echo "restic exited with $status" >/tmp/errors
  [ ! -s /tmp/errors ] || ${failWithErrors}
fi`;
}

/**
 * GlusterFS reports a file that was replaced by a rename like one that was deleted. Such paths are read again, and finally
 * reported. A name with an escape sequence cannot be tested, so it counts as existing.
 */
const untilNoneIsMissed = (backup: string): string => `for _ in $(seq ${passes}); do
${backup}
[ $status -ne 0 ] || exit 0
sed -nE 's/.*"item":"(([^"\\\\]|\\\\.)*)".*/\\1/p' /tmp/all-errors | sort -u | while IFS= read -r path; do
  case $path in *\\\\*) ;; *) [ -e "$path" ] || [ -L "$path" ] || continue ;; esac
  printf '{"message_type":"missed","item":"%s"}\\n' "$path"
done >/tmp/missed
[ -s /tmp/missed ] || exit 0
done
head -n 20 /tmp/missed`;

const untilStable = (source: VolumeSource, label: BackupLabel): string => `${fingerprint}
for _ in $(seq ${passes}); do
before=$(fingerprint)
sync -f /volume
${resticBackup(source, label)}
! ${isUnchanged} || exit 0
done
${reportChanging}`;

/** A busy volume shows itself within seconds, so little is read in vain. */
const unlessBusy = (source: VolumeSource, label: BackupLabel): string => `${fingerprint}
before=$(fingerprint)
sync -f /volume
${resticBackup(source, label, `sleep 2; ${isUnchanged} || kill -KILL $pid`)}
${isUnchanged} || ${reportChanging}`;

/** @returns undefined if the volume or the destination cannot take this way @throws NeedsTar */
async function saveFiles(source: VolumeSource, context: SaveContext, count: (bytes: number) => void) {
  const { destination, label, signal, progress } = context;
  if (!source.folder || !destination.runOnSlave) return undefined;
  let addedBytes = 0;
  const read = async (folder: VolumeFolder, command: string): Promise<SavedVolume> => {
    const saved: Omit<SavedVolume, "addedBytes"> = { file: source.name, bytes: 0 };
    const onMessage = (message: ResticMessage) => {
      if (message.message_type === "status") count(Number(message.bytes_done ?? 0));
      if (message.message_type === "changing") saved.changing = true;
      if (message.message_type === "missed")
        saved.missed = [...(saved.missed ?? []), String(message.item).slice("/volume/".length)];
      if (message.message_type !== "summary") return;
      saved.snapshot = String(message.snapshot_id);
      saved.bytes = Number(message.total_bytes_processed) || 0;
      addedBytes += Number(message.data_added) || 0;
    };
    await destination.runOnSlave?.(label, { folder, purpose: "backup", command, signal, onMessage });
    if (!/^[0-9a-f]{64}$/.test(saved.snapshot ?? "")) throw new Error("restic reported no snapshot");
    return { ...saved, addedBytes };
  };
  if (source.original) {
    // Reading the copy reports any failure that is not caused by the volume's app.
    const saved = await read(source.original, unlessBusy(source, label)).catch((error: Error) => {
      if (error instanceof NeedsTar || signal.aborted) throw error;
    });
    if (saved && !saved.changing) return saved;
    progress(`taking a snapshot of ${source.what}`);
  }
  const command = source.untilStable ? untilStable(source, label) : untilNoneIsMissed(resticBackup(source, label));
  return read(source.folder, command);
}

async function saveTar(source: VolumeSource, context: SaveContext, count: (bytes: number) => void) {
  let bytes = 0;
  const tar = counted(addAbortSignal(context.signal, await source.tar()), (total) => {
    bytes = total;
    count(total);
  });
  return { ...(await context.destination.write(context.label, source.name, tar)), bytes };
}

/** Saves a volume's changed files with restic on its slave. Where that is impossible, all files pass through here. */
export async function saveVolume(source: VolumeSource, context: SaveContext): Promise<SavedVolume> {
  const { what } = source;
  const { progress, signal } = context;
  signal.throwIfAborted();
  progress(`saving ${what}`);
  return withProgress(progress, `saving ${what}`, async (count) => {
    const saved = await saveFiles(source, context, count).catch((error: Error) => {
      if (signal.aborted || !(error instanceof NeedsTar || source.hasTarElsewhere)) throw error;
      progress(`reading ${what} in full: ${error.message}`);
    });
    return saved ?? (await saveTar(source, context, count));
  }).catch((error: Error) => {
    signal.throwIfAborted();
    throw new Error(`cannot save ${what}: ${error.message}`);
  });
}
