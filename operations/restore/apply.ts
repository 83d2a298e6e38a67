import { isChange } from "./definitions";
import type { Journal } from "./journal";
import { callChronos, readJobs } from "./live-definitions";
import type { Plan } from "./plan";
import { withoutOverdueRuns } from "./plan-jobs";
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

  if (plan.sharedVolume && isChange(plan.sharedVolume)) {
    progress("restoring the shared volume");
    await target.restoreSharedVolume();
  }

  const volumes = plan.blockVolumes.filter(isChange).map(({ volume }) => volume);
  if (volumes.length > 0) {
    await record({
      stoppedApps: { ...journal.stoppedApps, ...plan.stop.apps },
      disabledJobs: union(journal.disabledJobs, plan.stop.jobs),
    });
    await disableJobs(target, plan.stop.jobs);
    await deployer.stop(Object.keys(plan.stop.apps));
  }
  for (const volume of volumes) {
    progress(`restoring the block volume ${volume.name}`);
    await record({ incomplete: union(journal.incomplete, [volume.name]) });
    await target.restoreBlockVolume(volume);
    await record({
      incomplete: journal.incomplete.filter((name) => name !== volume.name),
      restored: { ...journal.restored, [volume.name]: plan.backupId },
    });
  }

  const ids = plan.services.filter(isChange).map(({ id }) => id);
  await record({ deployed: union(journal.deployed, [...ids, ...Object.keys(journal.stoppedApps)]) });
  await deployer.start(Object.entries(journal.stoppedApps).filter(([id]) => !ids.includes(id)));
  await deployer.deploy(plan);
  await restoreJobs(target, plan, journal);
  await record({ stoppedApps: {}, disabledJobs: [] });

  const unhealthy = await deployer.waitUntilDeployed(journal.deployed);
  await target.journal.clear();
  return unhealthy;
}
