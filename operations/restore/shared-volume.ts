import { randomUUID } from "node:crypto";
import type { Readable } from "node:stream";
import { copyTimeoutMs, runScript } from "../backup/access";
import { inVolume, machineWithVolume } from "../backup/shared-volume";
import type { SshTarget } from "../ssh/connection";
import { shellWord } from "../ssh/shell";

const tar = "LC_ALL=C tar --numeric-owner --ignore-zeros";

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
  return `status=0
${tar} --compare -f - >${report} 2>&1 || status=$?
LC_ALL=C sed -nE 's/^(tar: )?(\\.(\\/([^:\\\\]|\\\\.)*)?): (${differences})$/\\2/p' ${report} | sed 's/\\\\:/:/g' | uniq >${shellWord(list)}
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
  printf '%s\\n' "\${name#./}"
done <${shellWord(list)}
rm ${shellWord(list)}`;
}

export async function overwrittenFiles(core: readonly SshTarget[], tar: () => Readable): Promise<string[]> {
  const script = inVolume(overwrittenScript(`/var/tmp/drover-restore-${randomUUID()}`));
  return (await runScript(await machineWithVolume(core), script, copyTimeoutMs, tar())).split("\n").filter(Boolean);
}

/** Extracts the files that {@link compareScript} has listed. */
export function extractScript(list: string): string {
  return `status=0
${tar} --no-recursion --same-order -T ${shellWord(list)} -xpf - || status=$?
rm ${shellWord(list)}
exit $status`;
}

/**
 * Restores the files of the shared volume that are missing or have changed. Extracting a file removes it for a moment,
 * so rewriting all of them would fail requests to the apps that serve them.
 * @param read opens the archive, which is read twice
 * @returns the number of restored files and directories
 */
export async function restoreChangedFiles(core: readonly SshTarget[], read: () => Readable): Promise<number> {
  const list = `/var/tmp/drover-restore-${randomUUID()}`;
  try {
    const machine = await machineWithVolume(core);
    const count = Number(await runScript(machine, inVolume(compareScript(list)), copyTimeoutMs, read()));
    if (count > 0) await runScript(machine, inVolume(extractScript(list)), copyTimeoutMs, read());
    else await runScript(machine, `rm ${list}`, copyTimeoutMs);
    return count;
  } catch (error) {
    throw new Error(`cannot restore the shared volume: ${(error as Error).message}`);
  }
}
