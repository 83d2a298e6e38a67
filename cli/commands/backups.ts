import { type Command, Option } from "commander";
import type { Backup } from "../../operations/backup/contents";
import type { ListedBackup } from "../../operations/backup/repository";
import { describeContents } from "../../operations/backup/summary";
import {
  addRepositoryOptions,
  connectRepository,
  isRepository,
  openBackupAt,
  type RepositoryOptions,
  resolveLocation,
} from "../backup/repository";
import { environmentOption, examples, exitsWith, needsNoEnvironmentIf } from "../command-line";
import { renderTable } from "../terminal/format";
import { say } from "../terminal/progress";

interface BackupsOptions extends RepositoryOptions {
  environment: string;
  json?: boolean;
  verify?: boolean;
  show?: string;
  delete?: string;
}

export function addBackups(drover: Command): void {
  const command = drover
    .command("backups")
    .description("List, inspect, verify or delete backups. This needs neither the cluster nor its state.")
    .argument("[location]", "a restic repository or a backup's folder (default: drover:backup.repository)")
    .addOption(environmentOption())
    .option("--verify", "read all data and check it")
    .option("--show <id>", "print what one backup has and lacks")
    .addOption(new Option("--delete <id>", "delete one backup from a repository").conflicts(["verify", "show", "json"]))
    .option("--json", "print JSON");
  // A recovery starts in a project that has no environment yet.
  needsNoEnvironmentIf(command, () => command.args.length > 0);
  addRepositoryOptions(command)
    .addHelpText("after", examples("backups -e prod", "backups /srv/backups/monday --verify"))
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

async function backups(given: string | undefined, options: BackupsOptions): Promise<number> {
  const { environment: stack, verify, show } = options;
  const location = resolveLocation(given, stack);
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
