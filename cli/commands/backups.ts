import { once } from "node:events";
import type { Backup } from "@drover/lib/backup/contents";
import { formatBytes } from "@drover/lib/backup/format-bytes";
import type { ListedBackup } from "@drover/lib/backup/repository";
import { describeContents } from "@drover/lib/backup/summary";
import { type Command, Option } from "commander";
import {
  addRepositoryOptions,
  connectRepository,
  isRepository,
  openBackupAt,
  type RepositoryOptions,
  resolveLocation,
} from "../backup/repository";
import { copySavedPath, findSavedPath, listSavedFiles, namedVolumes } from "../backup/saved-files";
import { environmentOption, examples, exitsWith, needsNoEnvironmentIf } from "../command-line";
import { renderTable } from "../terminal/format";
import { say } from "../terminal/progress";

interface BackupsOptions extends RepositoryOptions {
  environment: string;
  json?: boolean;
  verify?: boolean;
  show?: string;
  delete?: string;
  files?: string | true;
  backup?: string;
  to?: string;
}

export function addBackups(drover: Command): void {
  const command: Command = drover
    .command("backups")
    .description(
      "List, inspect, verify or delete backups, and list or copy their files. This needs neither the cluster nor its state.",
    )
    .argument("[location]", "a restic repository or a backup's folder (default: drover:backup.repository)")
    .addOption(environmentOption())
    .option("--verify", "read all data and check it")
    .option("--show <id>", "print what one backup has and lacks")
    .addOption(new Option("--delete <id>", "delete one backup from a repository").conflicts(["verify", "show", "json"]))
    .addOption(
      new Option("--files [path]", "list the saved files below a path, or the paths of the volumes").conflicts([
        "verify",
        "show",
        "delete",
      ]),
    )
    .option("--backup <id>", "the backup for --files (default: the newest)")
    .addOption(new Option("--to <folder>", "copy the path of --files to this folder of the host").conflicts("json"))
    .option("--json", "print JSON")
    .hook("preAction", () => {
      const { files, backup, to } = command.opts<BackupsOptions>();
      if (to !== undefined && typeof files !== "string") command.error("error: --to needs --files <path>");
      if (backup !== undefined && files === undefined)
        command.error("error: --backup needs --files; or use --show <id>");
    });
  // A recovery starts in a project that has no environment yet.
  needsNoEnvironmentIf(command, () => command.args.length > 0);
  addRepositoryOptions(command)
    .addHelpText(
      "after",
      examples(
        "backups -e prod",
        "backups /srv/backups/monday --verify",
        "backups -e prod --files volume:pgdata",
        "backups -e prod --files shared-volume:gv0/site --to .",
      ),
    )
    .action(exitsWith(backups));
}

const print = (text: string): void => void process.stdout.write(`${text}\n`);

function printList(listed: readonly ListedBackup[], location: string, { json }: BackupsOptions): void {
  const rows = listed.map(({ id, createdAt, environment, cluster, scheduled }) => [
    id,
    `${createdAt.slice(0, 19).replace("T", " ")} UTC`,
    environment,
    cluster,
    scheduled ? "scheduled" : "manual",
  ]);
  if (json) print(JSON.stringify(listed, null, 2));
  else if (rows.length === 0) print(`${location} has no backups.`);
  else process.stdout.write(renderTable([["ID", "TIME", "ENVIRONMENT", "CLUSTER", "KIND"], ...rows]));
}

function printBackup(backup: Backup, { json }: BackupsOptions): void {
  if (json) print(JSON.stringify(backup.manifest, null, 2));
  else if (backup.definitions) print(describeContents(backup).join("\n"));
  else print("This backup has format 1: apps, jobs, secrets and the shared volume, but no block volumes or state.");
}

/** A file's name must not send escape sequences to the terminal. */
const printable = (name: string): string => name.replace(/\p{Cc}/gu, "?");

async function printFiles(backup: Backup, { files, to, json }: BackupsOptions): Promise<void> {
  if (typeof files !== "string") {
    const volumes = namedVolumes(backup.manifest).map(({ name, archive }) => ({ path: name, bytes: archive.bytes }));
    const rows = volumes.map(({ path, bytes }) => [printable(path), formatBytes(bytes)]);
    return print(json ? JSON.stringify(volumes, null, 2) : renderTable([["PATH", "SIZE"], ...rows]).trimEnd());
  }
  const saved = findSavedPath(backup.manifest, files);
  if (to !== undefined) {
    const reminder = setInterval(() => say("still copying"), 30_000);
    return print(`Copied it to ${await copySavedPath(backup, saved, to).finally(() => clearInterval(reminder))}.`);
  }
  // The list may be long, and `head` closes the pipe early.
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    process.exit(0);
  });
  let separator = "[\n";
  for await (const file of listSavedFiles(backup, saved)) {
    const { path, type, bytes, modifiedAt } = file;
    const size = (type === "file" ? formatBytes(bytes) : "").padStart(10);
    const row = `${modifiedAt.slice(0, 19).replace("T", " ")}  ${size}  ${printable(path)}${type === "dir" ? "/" : ""}\n`;
    if (!process.stdout.write(json ? separator + JSON.stringify(file) : row)) await once(process.stdout, "drain");
    separator = ",\n";
  }
  if (json) print("\n]");
}

async function backups(given: string | undefined, options: BackupsOptions): Promise<number> {
  const { environment: stack, verify, show } = options;
  const location = resolveLocation(given, stack);
  if (options.files !== undefined) {
    await printFiles(await openBackupAt(location, stack, options), options);
    return 0;
  }
  if (show !== undefined || !isRepository(location, stack)) {
    if (options.delete !== undefined) throw new Error(`${location} is not a repository. Delete the folder instead.`);
    const backup = await openBackupAt(location, stack, { ...options, backup: show });
    const { id, createdAt, environment, cluster } = backup.manifest;
    if (verify) await backup.verify();
    if (show !== undefined) printBackup(backup, options);
    else printList([{ id, createdAt, environment, cluster, scheduled: false }], location, options);
    if (verify) say(`backup ${id} is intact`);
    return 0;
  }
  const repository = await connectRepository(location, stack, options);
  if (options.delete !== undefined) {
    await repository.remove(options.delete);
    print(`Deleted backup ${options.delete}.`);
    return 0;
  }
  printList(await repository.list(), repository.location, options);
  if (verify) {
    say(`reading all data in ${repository.location}`);
    const reminder = setInterval(() => say("still reading"), 30_000);
    await repository.verify().finally(() => clearInterval(reminder));
    say("all backups are intact");
  }
  return 0;
}
