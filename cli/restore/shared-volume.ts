import { randomUUID } from "node:crypto";
import type { Readable } from "node:stream";
import { type Archive, rootOf } from "@drover/lib/backup/contents";
import { copyTimeoutMs, runScript } from "@drover/lib/backup/machine-access";
import { inVolume, machineWithVolume, sharedFolder } from "@drover/lib/backup/shared-volume";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { shellWord } from "@drover/lib/ssh/shell";
import { resticPattern } from "../backup/saved-files";
import { type CopyContext, copyArchive, resticRestore } from "./write-volume";

const what = "the shared volume";

/** Since when the registry's images are unused. With the saved times, its next clean-up would delete restored images. */
const unusedSince = "docker/unused-since.json";

const tar = `LC_ALL=C tar --numeric-owner --ignore-zeros --anchored --exclude=./${unusedSince} --exclude=volume/${unusedSince}`;

/** What GNU tar reports about a file that is missing, or differs from the archive. */
const differences = [
  "(Warning: )?Cannot (stat|readlink|open): (No such file or directory|Not a directory|Invalid argument)",
  "(Mode|Uid|Gid|Size|Mod time|File type|Symlink|Device number) differs",
  "Contents differ",
  "Not linked to .*",
].join("|");

/** Writes the names of the archive's files that are missing or different to `list`, in the archive's order. */
export function compareScript(list: string): string {
  const report = shellWord(`${list}.report`);
  // tar escapes colons in these names, and does not accept that in a list. It exits with 1 for differences.
  // The archives of restic's snapshots have rounded times.
  return `status=0
${tar} --compare -f - >${report} 2>&1 || status=$?
LC_ALL=C sed -nE '/^volume.*: Mod time differs$/d; s/^(tar: )?((\\.|volume)(\\/([^:\\\\]|\\\\.)*)?): (${differences})$/\\2/p' ${report} | sed 's/\\\\:/:/g' | uniq >${shellWord(list)}
problems=$(LC_ALL=C grep -vE ': (${differences})$|^tar: Exiting with' ${report} || true)
rm ${report}
[ $status -le 1 ] || [ -z "$problems" ] || { echo "$problems" | head >&2; rm ${shellWord(list)}; exit 1; }
wc -l <${shellWord(list)}`;
}

/** Prints the existing files that differ from the archive, one in each line. It changes nothing. */
export function overwrittenScript(list: string): string {
  return `{ ${compareScript(list)}
} >/dev/null
while IFS= read -r name; do
  # A name with an escape sequence cannot be tested here, so it is listed in any case.
  case $name in *\\\\*) ;; *) [ -e "$name" ] || [ -L "$name" ] || continue ;; esac
  printf '%s\\n' "\${name#*/}"
done <${shellWord(list)}
rm ${shellWord(list)}`;
}

/** Extracts the files that {@link compareScript} has listed. */
export function extractScript(list: string): string {
  return `status=0
${tar} --no-recursion --same-order -T ${shellWord(list)} -xpf - || status=$?
rm ${shellWord(list)}
exit $status`;
}

/**
 * Extracts only the files that are missing or have changed. Extracting a file removes it for a moment, so rewriting all
 * of them would fail requests to the apps that serve them.
 * @param read opens the archive, which is read twice
 */
async function extractChanged(machine: SshTarget, archive: Archive, read: () => Readable): Promise<number> {
  const list = `/var/tmp/drover-restore-${randomUUID()}`;
  const run = (script: string) => runScript(machine, inVolume(script, rootOf(archive)), copyTimeoutMs, read());
  const count = Number(await run(compareScript(list)));
  if (count > 0) await run(extractScript(list));
  else await runScript(machine, `rm ${list}`, copyTimeoutMs);
  return count;
}

/** The existing files that {@link restoreSharedVolume} would overwrite. */
export function overwrittenFiles(context: CopyContext, archive: Archive): Promise<string[]> {
  const { access } = context;
  const files: string[] = [];
  return copyArchive(context, {
    what,
    archive,
    async job(snapshot) {
      const folder = await sharedFolder(access);
      const command = resticRestore(snapshot, "--dry-run", "-vv", `--exclude=${resticPattern(unusedSince)}`);
      const onMessage = ({ action, item }: Record<string, unknown>) => {
        if (action === "updated") files.push(String(item).replace(/^\/volume\//, ""));
      };
      return folder && { folder, purpose: "compare", command, onMessage };
    },
    result: () => files.sort(),
    async withTar(read) {
      const script = inVolume(overwrittenScript(`/var/tmp/drover-restore-${randomUUID()}`), rootOf(archive));
      const output = await runScript(await machineWithVolume(access.core), script, copyTimeoutMs, read());
      return output.split("\n").filter(Boolean);
    },
  });
}

/**
 * Restores the files of the shared volume that are missing or have changed. Other files stay.
 * @param isServed whether apps may be serving the saved files. Otherwise a tar archive is extracted without comparing
 * @returns the number of restored files and directories, if it is known
 */
export function restoreSharedVolume(
  context: CopyContext,
  archive: Archive,
  isServed: boolean,
): Promise<number | undefined> {
  const { access } = context;
  let count: number | undefined;
  return copyArchive(context, {
    what,
    archive,
    async job(snapshot) {
      const folder = await sharedFolder(access);
      const command = resticRestore(snapshot, `--exclude=${resticPattern(unusedSince)}`);
      const onMessage = ({ message_type, files_restored }: Record<string, unknown>) => {
        if (message_type === "summary") count = Number(files_restored ?? 0);
      };
      return folder && { folder, purpose: "restore", command, onMessage };
    },
    result: () => count,
    async withTar(read) {
      const machine = await machineWithVolume(access.core);
      if (isServed) return extractChanged(machine, archive, read);
      await runScript(machine, inVolume(`${tar} -xpf -`, rootOf(archive)), copyTimeoutMs, read());
      return undefined;
    },
  }).catch(({ message }: Error) => {
    throw new Error(`cannot restore ${what}: ${message}`);
  });
}
