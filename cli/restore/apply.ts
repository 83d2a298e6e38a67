import { routeFor } from "@drover/lib/chronos/model/job";
import { poll } from "@drover/lib/poll";
import type { Definition } from "../../operations/workloads/definition";
import { Deployer, type Submission } from "../../operations/workloads/deployer";
import { isChange } from "./definitions";
import type { Journal } from "./journal";
import { callChronos, readJobs } from "./live-definitions";
import { fillPersistentVolumes, ownedVolumes, suspended } from "./persistent-volumes";
import { type Plan, wasInterrupted } from "./plan";
import { withoutOverdueRuns } from "./plan-jobs";
import { isPodDefinition } from "./plan-services";
import type { VolumeStep } from "./plan-volumes";
import type { RestoreTarget } from "./types";

export interface RestoreOptions {
  /** The timeout of each wait. */
  timeoutMs: number;
  intervalMs?: number;
  progress(line: string): void;
}

const union = (a: readonly string[], b: readonly string[]): string[] => [...new Set([...a, ...b])];

/** Disables jobs and kills their runs. */
async function disableJobs({ chronos }: RestoreTarget, names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  for (const job of (await readJobs(chronos)).filter(({ name }) => names.includes(name))) {
    for (const post of withoutOverdueRuns({ ...job, disabled: true }, job, Date.now()).posts) {
      await callChronos(chronos, "POST", routeFor(post), post);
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
      await callChronos(chronos, "POST", routeFor(post), post);
    }
  }
  for (const { name } of removed.flatMap((name) => live.find((job) => job.name === name) ?? [])) {
    await callChronos(chronos, "DELETE", `job/${encodeURIComponent(name)}`);
  }
}

/** Checks a volume right before it is written, because an app may have filled it since the plan found it empty. */
async function volumeProblem(target: RestoreTarget, { action, volume }: VolumeStep): Promise<string | undefined> {
  const problem = await target.blockVolumeProblem(volume);
  if (problem !== undefined || action !== "create") return problem;
  return (await target.usedBlockVolumes([volume.name])).length > 0 ? "it is no longer empty" : undefined;
}

/** Removes the pruned apps and pods, and those that cannot be changed in place. */
async function removeServices(
  { services }: Plan,
  { marathon }: RestoreTarget,
  deployer: Deployer,
  { timeoutMs, intervalMs = 500, progress }: RestoreOptions,
): Promise<void> {
  const replaced = services.filter(({ action }) => action === "replace");
  for (const { id } of [...services.filter(({ action }) => action === "remove"), ...replaced]) {
    progress(`removing ${id}`);
    await deployer.remove([id]);
  }
  await deployer.awaitStop(replaced);
  // An app that is deployed again would take back the volumes that Marathon has not destroyed yet.
  const ids = replaced.flatMap(({ id, loss }) => (loss ? id : []));
  const areDestroyed = async (): Promise<boolean> => {
    const volumes = (await deployer.request(() => marathon.persistentVolumes())) ?? [];
    return !volumes.some(({ appId, status }) => ids.includes(appId) && status !== "unknown");
  };
  if (ids.length === 0 || (await poll(areDestroyed, { timeoutMs, intervalMs }))) return;
  throw new Error(`the persistent volumes of ${ids.join(", ")} were not destroyed within ${timeoutMs / 1000} s`);
}

function submissionOf(kind: Submission["kind"], definition: Definition): Submission {
  // Marathon takes a definition with a version as a request to roll back to that version.
  const { version: _version, versionInfo: _info, ...value } = definition;
  return { kind, id: definition.id, value };
}

/** Each batch of apps, and the pods. */
function requestsOf({ batches, services }: Plan): Submission[][] {
  const pods = services.flatMap(({ wanted }) => wanted ?? []).filter(isPodDefinition);
  return [
    ...batches.map((apps) => apps.map((app) => submissionOf("app", app))),
    pods.map((pod) => submissionOf("pod", pod)),
  ];
}

/**
 * Carries out a plan. Data comes first, so that no app or job starts without its images and files. After a failure, a
 * new plan continues where this one stopped.
 * @returns the reason for each restored app or pod that is not healthy when the time is up
 */
export async function applyPlan(plan: Plan, target: RestoreTarget, options: RestoreOptions): Promise<string[]> {
  const { progress, intervalMs } = options;
  const timeoutSeconds = options.timeoutMs / 1000;
  const deployer = new Deployer(target, {
    timeoutSeconds,
    retrySeconds: timeoutSeconds,
    intervalMs,
    progress,
    force: true,
  });
  /** Scales stopped apps up again, unless someone has scaled or removed them meanwhile. */
  const start = async (apps: readonly (readonly [id: string, instances: number])[]): Promise<void> => {
    for (const [id, instances] of apps) {
      if ((await deployer.find(id))?.instances !== 0) continue;
      progress(`starting ${id}`);
      await deployer.scale({ id }, instances);
    }
  };
  let { journal } = plan;
  const record = async (change: Partial<Journal>): Promise<void> => {
    journal = { ...journal, ...change };
    await target.journal.write(journal);
  };

  const journaled = async (volume: string, write: () => Promise<void>): Promise<void> => {
    await record({ incomplete: { ...journal.incomplete, [volume]: plan.backupId } });
    await write();
    const { [volume]: _finished, ...incomplete } = journal.incomplete;
    await record({ incomplete, restored: { ...journal.restored, [volume]: plan.backupId } });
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
    const stopped = Object.keys(plan.stop.apps).map((id) => ({ id }));
    for (const app of stopped) {
      progress(`stopping ${app.id}`);
      await deployer.scale(app, 0);
    }
    await deployer.awaitStop(stopped);
  }
  for (const step of volumes) {
    const { name } = step.volume;
    const problem = await volumeProblem(target, step);
    if (problem !== undefined) {
      // Without a half-written volume, nothing has to stay stopped.
      if (Object.keys(journal.incomplete).length === 0) {
        await start(Object.entries(journal.stoppedApps));
        await restoreJobs(target, { ...plan, jobs: [] }, journal);
        await target.journal.release({ ...journal, stoppedApps: {}, disabledJobs: [] });
      }
      throw new Error(`cannot restore the block volume ${name}, which was not changed: ${problem}`);
    }
    progress(`restoring the block volume ${name}`);
    await journaled(name, () => target.restoreBlockVolume(step.volume));
  }

  const ids = plan.services.filter(isChange).map(({ id }) => id);
  const filled = plan.persistentVolumes.filter(isChange);
  await record({
    deployed: union(journal.deployed, [...ids, ...filled.map(({ id }) => id), ...Object.keys(journal.stoppedApps)]),
  });
  await removeServices(plan, target, deployer, options);
  await deployer.send(plan.groups.map(({ wanted }) => submissionOf("group", { ...wanted })));
  for (const step of filled) {
    const { id, name } = step;
    const wanted = plan.services.find((service) => service.id === id)?.wanted;
    const instances = wanted ? Number(wanted.instances ?? 1) : ((await deployer.find(id))?.instances ?? 0);
    await record({ stoppedApps: { ...journal.stoppedApps, ...(instances > 0 && { [id]: instances }) } });
    progress(`restoring the persistent volumes of ${id}`);
    if (wanted) await deployer.send([submissionOf("app", suspended(wanted))]);
    else await deployer.scale({ id }, 0);
    await deployer.awaitStop([{ id }]);
    // A task may have started on new volumes since the plan found none.
    if (step.action === "create" && (await ownedVolumes(target.marathon, deployer, id)).length > 0) {
      throw new Error(
        `cannot restore the persistent volumes of ${id}, which were not changed: they are no longer empty`,
      );
    }
    await journaled(name, () => fillPersistentVolumes(step, target, deployer, options));
  }
  await start(Object.entries(journal.stoppedApps).filter(([id]) => !ids.includes(id)));
  for (const submissions of requestsOf(plan)) await deployer.send(submissions);
  await restoreJobs(target, plan, journal);
  await target.journal.release({ ...journal, incomplete: {}, stoppedApps: {}, disabledJobs: [] });

  const outcomes = await deployer.awaitUp(journal.deployed);
  await target.journal.clear();
  return outcomes.flatMap(({ problem }) => problem ?? []);
}
