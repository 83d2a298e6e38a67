import { poll } from "@drover/lib/poll";
import { isChange } from "./definitions";
import type { Journal } from "./journal";
import { callChronos, readJobs } from "./live-definitions";
import { type Plan, wasInterrupted } from "./plan";
import { withoutOverdueRuns } from "./plan-jobs";
import type { VolumeStep } from "./plan-volumes";
import { type DeployOptions, ServiceDeployer } from "./service-deployer";
import type { RestoreTarget } from "./target";

const union = (a: readonly string[], b: readonly string[]): string[] => [...new Set([...a, ...b])];

/** Disables jobs and kills their runs. */
async function disableJobs({ chronos }: RestoreTarget, names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  for (const job of (await readJobs(chronos)).filter(({ name }) => names.includes(name))) {
    for (const post of withoutOverdueRuns({ ...job, disabled: true }, job, Date.now()).posts) {
      await callChronos(chronos, "POST", post.parents ? "dependency" : "iso8601", post);
    }
    await callChronos(chronos, "DELETE", `task/kill/${job.name}`);
  }
}

/** Posts the saved jobs, enables those that were disabled for a volume, and then removes the pruned ones. */
async function restoreJobs({ chronos }: RestoreTarget, plan: Plan, journal: Journal): Promise<void> {
  // Read again, because restoring volumes can take hours in which jobs run and fall due.
  const live = await readJobs(chronos);
  const restored = plan.jobs.flatMap(({ wanted }) => wanted ?? []);
  const removed = plan.jobs.filter(({ action }) => action === "remove").map(({ job }) => job);
  const handled = [...restored.map(({ name }) => name), ...removed];
  const enabled = live
    .filter(({ name }) => journal.disabledJobs.includes(name) && !handled.includes(name))
    .map((job) => ({ ...job, disabled: false }));
  for (const job of [...restored, ...enabled]) {
    const current = live.find(({ name }) => name === job.name);
    for (const post of withoutOverdueRuns(job, current, Date.now()).posts) {
      await callChronos(chronos, "POST", post.parents ? "dependency" : "iso8601", post);
    }
  }
  for (const { name } of removed.flatMap((name) => live.find((job) => job.name === name) ?? [])) {
    await callChronos(chronos, "DELETE", `job/${name}`);
  }
}

/** Checks a volume right before it is written, because an app may have filled it since the plan found it empty. */
async function volumeProblem(target: RestoreTarget, { action, volume }: VolumeStep): Promise<string | undefined> {
  const problem = await target.blockVolumeProblem(volume);
  if (problem !== undefined || action !== "create") return problem;
  return (await target.usedBlockVolumes([volume.name])).length > 0 ? "it is no longer empty" : undefined;
}

/**
 * Carries out a plan. Data comes first, so that no app or job starts without its images and files. After a failure, a
 * new plan continues where this one stopped.
 * @returns a line for each restored app or pod that is not healthy when the time is up
 */
export async function applyPlan(plan: Plan, target: RestoreTarget, options: DeployOptions): Promise<string[]> {
  const { progress } = options;
  const deployer = new ServiceDeployer(target.marathon, options);
  let { journal } = plan;
  const record = async (change: Partial<Journal>): Promise<void> => {
    journal = { ...journal, ...change };
    await target.journal.write(journal);
  };

  // A backup checks the journal after it has taken its lock, so one of the two always sees the other.
  await record({ backup: plan.backupId });
  if (await target.journal.isBackupRunning()) {
    progress("waiting for a running backup");
    const timing = { timeoutMs: options.timeoutMs, intervalMs: options.intervalMs ?? 2_000 };
    if (!(await poll(async () => !(await target.journal.isBackupRunning()), timing))) {
      if (!wasInterrupted(plan)) await target.journal.clear();
      throw new Error(`a backup is still running after ${options.timeoutMs / 1000} s`);
    }
  }

  if (plan.sharedVolume && isChange(plan.sharedVolume)) {
    progress("restoring the shared volume");
    await target.restoreSharedVolume();
  }

  const volumes = plan.blockVolumes.filter(isChange);
  if (volumes.length > 0) {
    await record({
      stoppedApps: { ...journal.stoppedApps, ...plan.stop.apps },
      disabledJobs: union(journal.disabledJobs, plan.stop.jobs),
    });
    await disableJobs(target, plan.stop.jobs);
    await deployer.stop(Object.keys(plan.stop.apps));
  }
  for (const step of volumes) {
    const { name } = step.volume;
    const problem = await volumeProblem(target, step);
    if (problem !== undefined) {
      // Without a half-written volume, nothing has to stay stopped.
      if (Object.keys(journal.incomplete).length === 0) {
        await deployer.start(Object.entries(journal.stoppedApps));
        await restoreJobs(target, { ...plan, jobs: [] }, journal);
        await target.journal.release({ ...journal, stoppedApps: {}, disabledJobs: [] });
      }
      throw new Error(`cannot restore the block volume ${name}, which was not changed: ${problem}`);
    }
    progress(`restoring the block volume ${name}`);
    await record({ incomplete: { ...journal.incomplete, [name]: plan.backupId } });
    await target.restoreBlockVolume(step.volume);
    const { [name]: _finished, ...incomplete } = journal.incomplete;
    await record({ incomplete, restored: { ...journal.restored, [name]: plan.backupId } });
  }

  const ids = plan.services.filter(isChange).map(({ id }) => id);
  await record({ deployed: union(journal.deployed, [...ids, ...Object.keys(journal.stoppedApps)]) });
  await deployer.start(Object.entries(journal.stoppedApps).filter(([id]) => !ids.includes(id)));
  await deployer.deploy(plan);
  await restoreJobs(target, plan, journal);
  await target.journal.release({ ...journal, incomplete: {}, stoppedApps: {}, disabledJobs: [] });

  const unhealthy = await deployer.waitUntilDeployed(journal.deployed);
  await target.journal.clear();
  return unhealthy;
}
