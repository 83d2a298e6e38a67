import type { Backup } from "@drover/lib/backup/contents";
import { provideExamples } from "../apps/example-images";
import { exitCodes } from "../command-line";
import { keepKeysOfBackup } from "../secrets/sealing-keys";
import { say } from "../terminal/progress";
import { applyPlan } from "./apply";
import { confirmRestore } from "./confirm";
import { isChange } from "./definitions";
import { exceeds, lossesOf, type Plan, planRestore } from "./plan";
import { hasWork, renderOverwritten, renderPlan } from "./render-plan";
import type { Selection } from "./selection";
import { readSource } from "./source";
import { withTarget } from "./target";

/** The options of `drover restore`. */
export interface RestoreOptions {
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
  /** Runs once all changes are made, even if some apps are not healthy. */
  afterApply?(): Promise<void>;
}

function selectionOf(options: RestoreOptions): Selection {
  const { app = [], job = [], volume = [], sharedVolume = false, skip = [], deleteData = [], prune = false } = options;
  return { apps: app, jobs: job, volumes: volume, sharedVolume, skip, deleteData, prune };
}

/** Shows the plan, prompts, and restores. The caller holds the stack's lock. @returns the exit code */
export async function restoreBackup(backup: Backup, stack: string, options: RestoreOptions): Promise<number> {
  const selection = selectionOf(options);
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
      if (!options.dryRun) await keepKeysOfBackup(stack, source, target.secretsKey);
      return 0;
    }
    const refusal = await confirmRestore(stack, lossesOf(plan), { ...selection, yes: options.yes ?? false });
    if (refusal !== undefined) return refusal;

    const archives = [
      ...(shared ? [shared] : []),
      ...plan.blockVolumes.filter(isChange).map(({ volume }) => volume),
      ...plan.persistentVolumes.filter(isChange).flatMap(({ instances }) => instances.flat()),
    ];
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
    await keepKeysOfBackup(stack, source, target.secretsKey);
    const unhealthy = await applyPlan(current, target, { timeoutMs: options.timeout * 1000, progress }).catch(
      (error: Error) => {
        throw new Error(`${error.message}\nThe restore is incomplete. Run the same command again to finish it.`);
      },
    );
    await options.afterApply?.();
    return report(plan, unhealthy, stack, options.timeout);
  });
}

function report(plan: Plan, unhealthy: readonly string[], stack: string, timeoutSeconds: number): number {
  const kept = [...plan.blockVolumes, ...plan.persistentVolumes].filter(
    ({ action, name }) => action === "keep" && !plan.journal.restored[name.replace(/^volume:/, "")],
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
