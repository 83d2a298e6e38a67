import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Backup } from "@drover/lib/backup/contents";
import { provideExamples } from "../apps/example-images";
import { exitCodes } from "../command-line";
import { keepKeysOfBackup } from "../secrets/sealing-keys";
import { say } from "../terminal/progress";
import { applyPlan } from "./apply";
import { confirmRestore } from "./confirm";
import { isChange } from "./definitions";
import { definitionsInTrees, type SavedNode } from "./legacy-definitions";
import { flattenDefinitions } from "./live-definitions";
import { exceeds, lossesOf, type Plan, planRestore } from "./plan";
import { hasWork, renderOverwritten, renderPlan } from "./render-plan";
import type { Selection } from "./selection";
import { withTarget } from "./target";
import type { RestoreSource } from "./types";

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

/** The file holds one node in each line. All of it may be longer than a string can be. */
async function readNodes(file: string): Promise<SavedNode[]> {
  const data = gunzipSync(await readFile(file));
  const nodes: SavedNode[] = [];
  for (let start = 0, end = data.indexOf("\n"); end >= 0; start = end + 1, end = data.indexOf("\n", start)) {
    nodes.push(JSON.parse(data.toString("utf8", start, end)) as SavedNode);
  }
  return nodes;
}

/** The definitions in a backup of any format, and warnings about them. */
export async function readSource(backup: Backup): Promise<RestoreSource & { warnings: string[] }> {
  const { manifest } = backup;
  if (backup.legacyFolder === undefined) {
    const { marathon, jobs, secretsKey } = backup.definitions;
    return { manifest, definitions: flattenDefinitions(marathon, jobs), secretsKey, warnings: [] };
  }
  const folder = backup.legacyFolder;
  const keyFile = join(folder, "secrets.key");
  try {
    const trees = ["marathon", "chronos"].map((name) => readNodes(join(folder, `zookeeper-${name}.ndjson.gz`)));
    const secretsKey = existsSync(keyFile) ? await readFile(keyFile, "utf8") : undefined;
    return { manifest, secretsKey, ...definitionsInTrees((await Promise.all(trees)).flat()) };
  } catch (error) {
    throw new Error(`cannot restore ${folder}: ${(error as Error).message}`);
  }
}
