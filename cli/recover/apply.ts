import { withMarathon } from "@drover/lib/remote/marathon";
import { Deployer } from "../../operations/workloads/deployer";
import { heldWorkloadsVariable } from "../../stacks/cluster-resources";
import { recordExamplesOf } from "../apps/example-images";
import { runningOutputs } from "../cluster/outputs";
import { coreTargets } from "../cluster/ssh-targets";
import { exitCodes } from "../command-line";
import { up } from "../commands/up";
import { verify } from "../commands/verify";
import { examplesUsedIn } from "../images/catalogue";
import { currentBackend, displayUrl, projectSetting } from "../pulumi/backend";
import { lockHolders } from "../pulumi/backend-lock";
import { exportState, importState } from "../pulumi/deployment";
import { describeHolder, isHolderRunning } from "../pulumi/file-backend";
import { loadStack } from "../pulumi/load-stack";
import { withStackLock } from "../pulumi/lock";
import { forgetMachineSteps } from "../pulumi/machine-steps";
import { isProvisioned, removeUnrecorded } from "../pulumi/recovery";
import { companionSuffix, deleteRecords } from "../pulumi/shared-records";
import { pulumi, stackEnvironment, stackExists } from "../pulumi/stack";
import { nameOf, resourcesIn, revealSecrets, type StateResource, withoutResources } from "../pulumi/state";
import { runUpdate } from "../pulumi/update";
import { declaredDefinitions } from "../restore/declared";
import { restoreBackup } from "../restore/restore-backup";
import { selectsApp, selectsJob } from "../restore/selection";
import { keepSealingKeys, sealingKeysIn } from "../secrets/sealing-keys";
import { setUpDocker } from "../setup";
import { recordImages } from "../steps/images";
import { say } from "../terminal/progress";
import { describesCluster, identityOf, type Journal, type RecoveryStep, steps, writeJournal } from "./journal";
import type { RecoveryPlan } from "./plan";
import { installDependencies, writeFiles, writeProjectFile } from "./project";
import { adoptPassphrase, createBackendFolder, forgetLostCluster, importSavedState } from "./state";

export interface RecoveryOptions {
  /** As for `drover restore`. */
  skip?: string[];
  deleteData?: string[];
  timeout: number;
  /** Whether the project had a passphrase before this command. */
  hadPassphrase: boolean;
}

/** Carries out a plan. After an interruption, a new plan continues where this one stopped. @returns the exit code */
export async function applyRecovery(plan: RecoveryPlan, options: RecoveryOptions): Promise<number> {
  const { stack, backup, found, rebuilds } = plan;
  const { project } = backup.state;
  // Files come before the state, so that a project with a state is always complete.
  if (found.passphrase !== undefined) adoptPassphrase(found.passphrase, options.hadPassphrase);
  writeFiles(plan.files);
  await installDependencies(project);
  const leavesBackend = rebuilds && found.backendError !== undefined;
  const backend = found.isSavedBackend ? found.backend : projectSetting("backend", "url");
  writeProjectFile(project, found.project, leavesBackend ? undefined : backend);
  if (found.backendError !== undefined && !rebuilds) return reportProject(plan);
  createBackendFolder();
  return withStackLock(stack, async () => {
    if (rebuilds || !found.live) await removeStaleLock(plan);
    if (rebuilds) return rebuild(plan, options);
    if (!found.live && plan.former) await importSavedState(stack, backup.state);
    await loadStack(stack);
    if (plan.former?.presence.is === "running") await recordExamplesOf(stack);
    return reportProject(plan);
  });
}

/** A killed Pulumi leaves its lock in the backend. @throws Error unless the holder is known to have exited */
async function removeStaleLock({ stack, found }: RecoveryPlan): Promise<void> {
  const cancel = (name: string) => pulumi(["cancel", "--yes", "--stack", name]);
  const holders = (await stackExists(stack)) ? await lockHolders(stack) : undefined;
  if (holders && (holders.length === 0 || holders.some((holder) => isHolderRunning(holder) !== false))) {
    const who = holders.map(describeHolder).join("; ") || "an update";
    throw new Error(`${stack} is locked by ${who}. Wait for it. If it was killed, run \`drover unlock ${stack}\`.`);
  }
  if (holders) await cancel(stack);
  // The records are locked only for the moment in which they are written.
  if (found.records.recover) await cancel(`${stack}${companionSuffix}`).catch(() => {});
}

/** Ends a recovery that has not changed the cluster. */
function reportProject({ stack, backup, found, former }: RecoveryPlan): number {
  const { presence } = former ?? {};
  const lacksState = found.backendError !== undefined;
  const credentials = `Its state is in ${displayUrl(found.backend)}. Export that backend's credentials before other commands.`;
  if (presence?.is === "running") {
    const stale = `The ${found.live ? "saved files lack any change" : "state lacks any update"} after ${backup.state.savedAt}. Before the next update, run: drover preview ${stack}`;
    process.stdout.write(`${stack} can be operated from here again.\n${lacksState ? credentials : stale}\n`);
    return 0;
  }
  const advice = {
    gone: "The cluster is gone. To rebuild it, run: drover recover <repository> --yes",
    unreachable: `The cluster is unreachable, and may still be running. Check with: drover status ${stack}\nIf it is lost, delete its remains with \`drover down ${stack}\`, and run this command again with --rebuild.`,
    damaged: `The cluster does not work, but its remains may hold newer data than the backup. To repair it, run: drover up ${stack}\nTo give it up, run \`drover down ${stack}\`, delete the data disks that it keeps, and run this command again.`,
    interrupted: "The cluster's recovery is unfinished. To finish it, run this command again with --yes.",
  }[presence?.is ?? "interrupted"];
  const done = lacksState ? `The project of ${stack} is recovered. ${credentials}` : "The state is recovered.";
  process.stderr.write(`${done}\n${advice}\n`);
  return exitCodes.failed;
}

/** Gives up the lost cluster's state. @returns the journal of the rebuild */
async function startRebuild({ stack, backup, found, former, journal }: RecoveryPlan): Promise<Journal> {
  await keepSealingKeys(stack, backup.definitions.secretsKey, former && sealingKeysIn(former.state));
  if (!former && journal) return journal;
  if (former?.presence.is === "gone") await removeUnrecorded(stack, former.presence.networks);
  if (!found.live) await forgetLostCluster(stack, JSON.parse(backup.state.deployment));
  else if (describesCluster(found.live)) await forgetLostCluster(stack, await exportState(stack, { encrypted: true }));
  await deleteRecords(stack);
  forgetMachineSteps(stack);
  const started = { backup: backup.manifest.id, next: steps[0], lost: former && identityOf(former.state) };
  await writeJournal(stack, started);
  return started;
}

async function createCluster({ stack, backup }: RecoveryPlan): Promise<number> {
  const state = (await loadStack(stack)) ?? {};
  if (isProvisioned(state) && !describesCluster(state)) {
    say(`${stack}: checking which of the program's other resources still exist`);
    const code = await runUpdate(stack, ["refresh", "--yes", "--skip-preview", "--stack", stack]);
    if (code !== 0) return code;
  }
  // An example's image that the restore had to add would change the slaves in the next update.
  await setUpDocker();
  await recordImages(stackEnvironment(stack), examplesUsedIn(backup.definitions));
  process.env[heldWorkloadsVariable] = stack;
  try {
    return await up(stack, { check: true });
  } finally {
    delete process.env[heldWorkloadsVariable];
  }
}

/** The state records declared workloads that the restore was told to skip. Without them, the next update deploys them. */
async function forgetSkipped(stack: string, skip: readonly string[] = []): Promise<void> {
  if (skip.length === 0) return;
  const selection = { apps: [], jobs: [], volumes: [], sharedVolume: false, skip, deleteData: [], prune: false };
  const state = await exportState(stack);
  const skipped = resourcesIn(state).filter((resource) => {
    const { apps, jobs } = declaredDefinitions([revealSecrets(resource) as StateResource], stack);
    return apps.some(({ id }) => !selectsApp(selection, id)) || jobs.some(({ name }) => !selectsJob(selection, name));
  });
  if (skipped.length === 0) return;
  await importState(stack, withoutResources(state, new Set(skipped.map(({ urn }) => urn))));
  say(`${stack}: the next update deploys the skipped ${skipped.map(nameOf).join(", ")}`);
}

/** The smoke test checks only an app of its own. @throws Error unless all apps and pods become healthy */
async function awaitApps(stack: string, timeoutSeconds: number): Promise<void> {
  const outcomes = await withMarathon(coreTargets(stack, await runningOutputs(stack)), async (cluster) => {
    const [apps, pods] = await Promise.all(["apps", "pods"].map((kind) => cluster.marathon.call("GET", `/v2/${kind}`)));
    const ids = [...(apps as { apps: { id: string }[] }).apps, ...(pods as { id: string }[])].map(({ id }) => id);
    // An interrupted smoke test may have left its app.
    const restored = ids.filter((id) => !id.startsWith("/drover-verify"));
    return new Deployer(cluster, { timeoutSeconds, progress: say }).awaitUp(restored);
  });
  const problems = outcomes.flatMap(({ problem }) => problem ?? []);
  if (problems.length > 0) throw new Error(problems.join("\n"));
}

async function rebuild(plan: RecoveryPlan, { skip, deleteData, timeout }: RecoveryOptions): Promise<number> {
  const { stack, backup, found } = plan;
  const journal = await startRebuild(plan);
  let { next } = journal;
  const advance = (step: RecoveryStep): Promise<void> => {
    next = step;
    return writeJournal(stack, { ...journal, next });
  };
  // Once the data is back, an unhealthy app must not cause a second restore, or block the update that repairs it.
  const afterApply = () => forgetSkipped(stack, skip).then(() => advance("verify"));
  const work = {
    rebuild: () => createCluster(plan),
    restore: () => restoreBackup(backup, stack, { skip, deleteData, timeout, yes: true, afterApply }),
    verify: () => awaitApps(stack, timeout).then(() => verify(stack, {})),
  };
  const unfinished = `The recovery of ${stack} is unfinished. Fix the cause, then run the same \`drover recover\` again.`;
  for (const [index, step] of steps.entries()) {
    if (step !== next || step === "done") continue;
    say(`${stack}: step ${index + 1} of 3: ${step}`);
    const code = await work[step]().catch((error: Error) => {
      throw new Error(`${error.message}\n${unfinished}`, { cause: error });
    });
    if (code !== 0) {
      process.stderr.write(`${unfinished}\n`);
      return code;
    }
    if (next === step) await advance(steps[index + 1] ?? "done");
  }
  const shared = backup.state.project?.backend;
  const isLocal = shared !== undefined && currentBackend().source === "default";
  const lines = [
    `${stack} is recovered from backup ${backup.manifest.id}. It has new passwords and a new certificate authority.`,
    ...(isLocal || found.backendError
      ? [`Its state is only in this project. To share it again, run: drover state move '${shared ?? found.backend}'`]
      : []),
    ...backup.manifest.notSaved.map(({ what }) => `Not restored, because the backup lacks it: ${what}`),
    `Commit the project's files, and take a backup of the new cluster: drover backup -e ${stack}`,
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
  return 0;
}
