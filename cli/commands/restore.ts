import { absoluteId } from "@drover/lib/marathon/model/path-id";
import { type Command, InvalidArgumentError } from "commander";
import { applyPlan } from "../../operations/restore/apply";
import { isChange } from "../../operations/restore/definitions";
import { exceeds, lossesOf, type Plan, planRestore } from "../../operations/restore/plan";
import type { Selection } from "../../operations/restore/selection";
import { provideExamples } from "../apps/example-images";
import { addRepositoryOptions, openBackupAt } from "../backup/repository";
import { environmentArgument, examples, exitCodes, timeoutOption } from "../command-line";
import { withStackLock } from "../pulumi/lock";
import { confirmRestore } from "../restore/confirm";
import { hasWork, renderOverwritten, renderPlan } from "../restore/render-plan";
import { readSource } from "../restore/source";
import { withTarget } from "../restore/target";
import { say } from "../terminal/progress";

interface RestoreOptions {
  backup?: string;
  passwordFile?: string;
  app?: string[];
  job?: string[];
  volume?: string[];
  sharedVolume?: boolean;
  skip?: string[];
  deleteData?: string[];
  prune?: boolean;
  dryRun?: boolean;
  yes?: boolean;
  timeout: number;
}

/** The parser of a repeatable option. */
const repeatable =
  (parse: (text: string) => string = String) =>
  (text: string, earlier: readonly string[] = []): string[] => [...earlier, parse(text)];

const matching = (pattern: RegExp, forms: string) => (text: string) => {
  if (pattern.test(text)) return text;
  throw new InvalidArgumentError(`it must be ${forms}`);
};

const appId = (text: string): string => absoluteId(matching(/\S/, "the id of an app, pod or group")(text));

export function addRestore(drover: Command): void {
  const command = drover
    .command("restore")
    .description(
      "Restore apps, jobs and volumes from a backup. Shows the changes and prompts first. Unchanged apps keep their tasks.",
    )
    .argument("[location]", "a folder or a repository (default: drover:backup.repository)")
    .addArgument(environmentArgument())
    .option("--backup <id>", "the backup to restore, from `drover backups` (default: the newest)")
    .option("--app <id>", "restore only this app, pod or group (repeatable)", repeatable(appId))
    .option("--job <name>", "restore only this job (repeatable)", repeatable())
    .option(
      "--volume <name>",
      "restore only this block volume (repeatable)",
      repeatable((name) => name.toLowerCase()),
    )
    .option("--shared-volume", "restore only the shared volume, which includes the registry's images")
    .option(
      "--skip <name>",
      "skip this item, such as app:/db, job:report or volume:pgdata (repeatable)",
      repeatable(
        matching(/^(app:\/|job:|volume:|shared-volume:)./, "app:/<id>, job:<name>, volume:<name> or shared-volume:gv0"),
      ),
    )
    .option(
      "--delete-data <name>",
      "allow replacing this data, such as volume:pgdata or app:/db (repeatable)",
      repeatable(matching(/^(app:\/|volume:)./, "volume:<name> or app:/<id>")),
    )
    .option("--prune", "remove apps, pods and jobs that are not in the backup")
    .option("--dry-run", "show the changes and exit")
    .option("-y, --yes", "do not prompt")
    .addOption(timeoutOption(600, "how long to wait for apps to stop or become healthy"));
  addRepositoryOptions(command);
  command
    .addHelpText(
      "after",
      examples(
        "restore /srv/backups/monday",
        "restore -e prod --app shop/web",
        "restore -e prod --volume pgdata --delete-data volume:pgdata --yes",
      ),
    )
    .action(async (location: string | undefined, stack: string, options: RestoreOptions) => {
      // npm keeps a flag that comes before `--` for itself.
      const dryRun = options.dryRun || process.env.npm_config_dry_run === "true";
      if (!options.yes && !dryRun && !process.stdin.isTTY) {
        command.error(`error: cannot prompt without a terminal; pass --yes to restore ${stack}, or --dry-run`);
      }
      process.exitCode = await withStackLock(stack, () => restore(location, stack, { ...options, dryRun }));
    });
}

function selectionOf(options: RestoreOptions): Selection {
  const { app = [], job = [], volume = [], sharedVolume = false, skip = [], deleteData = [], prune = false } = options;
  return { apps: app, jobs: job, volumes: volume, sharedVolume, skip, deleteData, prune };
}

async function restore(location: string | undefined, stack: string, options: RestoreOptions): Promise<number> {
  const selection = selectionOf(options);
  const backup = await openBackupAt(location, stack, options);
  const source = await readSource(backup);
  const { manifest } = backup;
  const progress = (line: string) => say(`${stack}: ${line}`);

  progress("comparing the backup with the cluster");
  return withTarget(stack, backup, async (target) => {
    const plan = await planRestore(source, target, selection);
    process.stdout.write(renderPlan(plan, manifest, stack, source.warnings));
    const shared = plan.sharedVolume && isChange(plan.sharedVolume) ? manifest.sharedVolume : undefined;
    if (shared) {
      progress("comparing the shared volume");
      process.stdout.write(renderOverwritten(await target.overwrittenSharedFiles(), options.dryRun ? Infinity : 20));
    }
    if (options.dryRun || !hasWork(plan)) {
      progress(options.dryRun ? "dry run; nothing was changed" : "nothing to restore");
      return 0;
    }
    const refusal = await confirmRestore(stack, lossesOf(plan), { ...selection, yes: options.yes ?? false });
    if (refusal !== undefined) return refusal;

    const archives = [...(shared ? [shared] : []), ...plan.blockVolumes.filter(isChange).map(({ volume }) => volume)];
    if (archives.length > 0) {
      progress("verifying the backup");
      await backup.verify(archives);
    }
    await provideExamples(
      stack,
      [...plan.services, ...plan.jobs].map(({ wanted }) => wanted),
    );
    // The prompt and the verification can take long, and the permission covers only what was shown.
    const current = await planRestore(source, target, selection);
    if (exceeds(current, plan)) {
      throw new Error(`${stack} has changed since the plan was shown. Nothing was changed. Run the command again.`);
    }
    const unhealthy = await applyPlan(current, target, { timeoutMs: options.timeout * 1000, progress }).catch(
      (error: Error) => {
        throw new Error(`${error.message}\nThe restore is incomplete. Run the same command again to finish it.`);
      },
    );
    return report(plan, unhealthy, stack, options.timeout);
  });
}

function report(plan: Plan, unhealthy: readonly string[], stack: string, timeoutSeconds: number): number {
  const kept = plan.blockVolumes.filter(
    ({ action, volume }) => action === "keep" && !plan.journal.restored[volume.name],
  );
  if (kept.length > 0) say(`${stack}: kept the current data of ${kept.map(({ name }) => name).join(", ")}`);
  if (unhealthy.length === 0) {
    say(`${stack}: restored`);
    return 0;
  }
  const lines = [
    `${stack} is restored, but not everything is healthy after ${timeoutSeconds} s:`,
    ...unhealthy.map((problem) => problem.replace(/^/gm, "  ")),
    `Marathon keeps trying. Check with: drover apps -e ${stack}`,
  ];
  process.stderr.write(`${lines.join("\n")}\n`);
  return exitCodes.failed;
}
