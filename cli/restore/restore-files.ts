import type { Backup } from "@drover/lib/backup/contents";
import { formatBytes } from "@drover/lib/backup/format-bytes";
import { machineAccess } from "../backup/access";
import { displayPath, findSavedPath, listSavedFiles } from "../backup/saved-files";
import { runningOutputs } from "../cluster/outputs";
import { say } from "../terminal/progress";
import { confirmRestore } from "./confirm";
import { presentFolder, restoreSavedPath } from "./single-files";

/** Shows what the paths hold, prompts, and writes them back to their volumes. @returns the exit code */
export async function restoreFiles(
  backup: Backup,
  stack: string,
  paths: readonly string[],
  { dryRun, yes = false }: { dryRun?: boolean; yes?: boolean },
): Promise<number> {
  const { manifest } = backup;
  const wanted = paths.map((path) => findSavedPath(manifest, path));
  const whole = wanted.find(({ path }) => path === "");
  if (whole) {
    throw new Error(`${whole.name} is a whole volume. Name a path in it, or use --volume, --shared-volume or --app.`);
  }
  const progress = (line: string) => say(`${stack}: ${line}`);
  const context = { access: machineAccess(stack, await runningOutputs(stack)), backup, progress };
  const lines: string[] = [];
  for (const saved of wanted) {
    let [count, bytes] = [0, 0];
    for await (const file of listSavedFiles(backup, saved)) {
      if (file.type !== "dir") count++;
      bytes += file.bytes;
    }
    await presentFolder(context, saved);
    lines.push(
      `  overwrite  ${displayPath(saved)} (${count} ${count === 1 ? "file" : "files"}, ${formatBytes(bytes)})`,
    );
  }
  const title = `Restore files from the backup of ${manifest.environment} from ${manifest.createdAt} into ${stack}:`;
  process.stdout.write(`${[title, ...lines, "Other files stay, and apps keep running."].join("\n")}\n`);
  if (dryRun) {
    progress("dry run; nothing was changed");
    return 0;
  }
  const refusal = await confirmRestore(stack, [], { yes, deleteData: [] });
  if (refusal !== undefined) return refusal;
  // A volume may have moved during the prompt.
  for (const saved of wanted) await restoreSavedPath(context, saved, await presentFolder(context, saved));
  progress("restored");
  return 0;
}
