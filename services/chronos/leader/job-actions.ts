import { requirementFailed, unknownJob } from "@drover/lib/chronos/model/bad-request";
import { volumesHeldBy } from "@drover/lib/chronos/model/block-volumes";
import { childrenOf, orphaned, wouldCreateCycle } from "@drover/lib/chronos/model/graph";
import { type Job, parentsOf } from "@drover/lib/chronos/model/job";
import { afterPost } from "@drover/lib/chronos/model/job-update";
import { type JobRecord, newRun } from "@drover/lib/chronos/model/run";
import type { Draft } from "./job-registry";
import type { Leader } from "./leader";
import { afterSuccess, enqueued, killed, reported, withActive, withoutScheduledRun } from "./run-rules";
import { triggerChildren } from "./triggers";

/** The API's operations on jobs. Each resolves once its change is stored. */
export interface JobActions {
  /**
   * Creates or updates a job; see {@link afterPost}. A new job may name parents that do not exist yet.
   * @throws HttpError 400 if an update adds a missing parent, or the job would depend on itself
   */
  put(job: Job): Promise<void>;
  /**
   * Deletes a job and kills its tasks. Its children inherit its parents, or its schedule if they have no other parent.
   */
  remove(name: string): Promise<void>;
  /** @param runArguments replaces the job's arguments for this run */
  runNow(name: string, runArguments: string | undefined): Promise<void>;
  /** @returns false for an unknown job */
  markSuccess(name: string): Promise<boolean>;
  killTasks(name: string): Promise<void>;
  killAll(): Promise<void>;
  /** @throws HttpError 400 when the job has no such run */
  addProgress(name: string, taskId: string, elements: number): Promise<void>;
}

/** @param historyLimit how many runs are kept per job */
export function jobActions(leader: Leader, historyLimit: number): JobActions {
  const { registry } = leader;
  const recordOf = (draft: Pick<Draft, "get">, name: string): JobRecord => {
    const record = draft.get(name);
    if (record === undefined) throw unknownJob(name);
    return record;
  };
  const kill = async (names: readonly string[]) => {
    await registry.changeEach((draft) => {
      for (const name of names) draft.put(toBeKilled(recordOf(draft, name), historyLimit));
    });
    leader.kill(names.flatMap((name) => registry.get(name)?.activity.active ?? []));
  };
  return {
    put: (job) =>
      registry.change((draft) => {
        const before = draft.get(job.name);
        const forwardReferences = parentsOf(before?.job ?? job);
        const missing = parentsOf(job).filter((name) => !draft.get(name) && !forwardReferences.includes(name));
        if (missing.length > 0) {
          throw requirementFailed(`JobSchedule ${job.name} does not have all parents defined: ${missing.join(", ")}`);
        }
        if (wouldCreateCycle(draft.jobs(), job.name, parentsOf(job))) {
          throw requirementFailed(`JobSchedule ${job.name} would depend on itself: edge would induce a cycle`);
        }
        const { job: updated, activity } = afterPost(before && withRecordedVolumes(before), job, Date.now());
        draft.put({ job: updated, activity: withoutScheduledRun(activity) });
      }),

    remove: async (name) => {
      const tasks = registry.get(name)?.activity.active ?? [];
      await registry.change((draft) => {
        const { job, activity } = recordOf(draft, name);
        for (const child of childrenOf(draft.jobs().values(), name)) {
          const record = recordOf(draft, child.name);
          const { [name]: _, ...rounds } = record.activity.rounds;
          draft.put({ job: orphaned(child, job), activity: { ...record.activity, rounds } });
        }
        for (const run of activity.active) draft.detach({ ...run, isToBeKilled: true }, volumesHeldBy(run, job));
        draft.remove(name);
      });
      leader.statistics.forget(name);
      leader.kill(tasks);
    },

    runNow: (name, runArguments) =>
      registry.change((draft) => {
        const record = recordOf(draft, name);
        const nowMs = Date.now();
        draft.put(enqueued(record, newRun(record.job, nowMs, 0, runArguments), nowMs));
      }),

    markSuccess: async (name) => {
      if (registry.get(name) === undefined) return false;
      await registry.change((draft) => {
        const nowMs = Date.now();
        const { job, activity } = recordOf(draft, name);
        draft.put({ job: afterSuccess({ job, activity }, nowMs), activity: { ...activity, rounds: {} } });
        triggerChildren(draft, name, nowMs);
      });
      return true;
    },

    killTasks: (name) => kill([name]),

    killAll: () => kill(registry.all().map(({ job }) => job.name)),

    addProgress: (name, taskId, elements) =>
      registry.change((draft) => {
        const record = recordOf(draft, name);
        const report = record.activity.history.find((each) => each.taskId === taskId);
        if (report === undefined) throw requirementFailed(`JobSchedule '${name}' has no task ${taskId}`);
        const elementsProcessed = (report.elementsProcessed ?? 0) + elements;
        const activity = reported(record.activity, { ...report, elementsProcessed }, historyLimit);
        draft.put({ job: record.job, activity });
      }),
  };
}

/** A run that only awaits its report has no task left to kill, so it ends at once. */
function toBeKilled(record: JobRecord, historyLimit: number): JobRecord {
  return record.activity.active.reduce(
    (result, run) =>
      run.awaitsReport
        ? killed(result, run, Date.now(), historyLimit)
        : withActive(result, { ...run, isToBeKilled: true }),
    record,
  );
}

/** Records the volumes of runs that an earlier release launched, before their definition is replaced. */
function withRecordedVolumes({ job, activity }: JobRecord): JobRecord {
  const active = activity.active.map((run) => ({ ...run, volumes: volumesHeldBy(run, job) }));
  return { job, activity: { ...activity, active } };
}
