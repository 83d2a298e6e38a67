import { requirementFailed, unknownJob } from "@drover/lib/chronos/model/bad-request";
import { volumesHeldBy } from "@drover/lib/chronos/model/block-volumes";
import { childrenOf, orphaned, wouldCreateCycle } from "@drover/lib/chronos/model/graph";
import { isScheduled, type Job, parentsOf } from "@drover/lib/chronos/model/job";
import { afterPost } from "@drover/lib/chronos/model/job-update";
import { type ActiveRun, currentState, type JobRecord, newRun, type Run, runIdOf } from "@drover/lib/chronos/model/run";
import { nextRunMs, withNextStart } from "@drover/lib/chronos/model/timetable";
import { whyDropped } from "@drover/lib/chronos/summary";
import { HttpError } from "@drover/lib/http/reply";
import type { Draft } from "./job-registry";
import type { Leader } from "./leader";
import {
  afterSuccess,
  cancelled,
  enqueued,
  killed,
  reported,
  waitingRuns,
  withActive,
  withoutScheduledRun,
} from "./run-rules";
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
  /**
   * Like {@link runNow}, but never drops the run silently.
   * @returns the run's id
   * @throws HttpError 409 with the reason if the job cannot run now
   */
  start(name: string, runArguments: string | undefined): Promise<string>;
  /**
   * Stops one run or all, whether running, queued or waiting for a retry.
   * @returns their ids
   * @throws HttpError 409 if there is none
   */
  stop(name: string, id?: string): Promise<string[]>;
  /** Disabling cancels the runs that wait, and lets running ones finish. Enabling skips the starts that were missed. */
  setDisabled(name: string, disabled: boolean): Promise<void>;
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
      for (const record of names.map((name) => recordOf(draft, name))) {
        draft.put(toBeKilled(record, record.activity.active, historyLimit));
      }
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

    start: async (name, runArguments) => {
      const record = recordOf(registry, name);
      const { job, activity } = record;
      const summary = { ...job, state: currentState(activity), ...(activity.queued && { queued: true as const }) };
      const reason = whyDropped(summary, job.concurrent);
      if (reason !== undefined) throw new HttpError(409, `cannot start ${name}: ${reason}`);
      const nowMs = Date.now();
      const usedIds = new Set([...activity.active, ...activity.delayed, ...activity.history].map(runIdOf));
      let dueMs = nowMs;
      while (usedIds.has(String(dueMs))) dueMs++;
      const run = newRun(job, dueMs, 0, runArguments);
      await registry.change((draft) => draft.put(enqueued(record, run, nowMs)));
      return runIdOf(run);
    },

    stop: async (name, id) => {
      const record = recordOf(registry, name);
      const isWanted = (run: Run): boolean => id === undefined || runIdOf(run) === id;
      const active = record.activity.active.filter(isWanted);
      const waiting = waitingRuns(record.activity).filter(isWanted);
      if (active.length + waiting.length === 0) {
        throw new HttpError(409, `${name} has no run ${id === undefined ? "" : `${id} `}to stop`);
      }
      await registry.change((draft) =>
        draft.put(withoutWaiting(toBeKilled(record, active, historyLimit), waiting, historyLimit)),
      );
      leader.kill(active.filter((run) => !run.awaitsReport));
      return [...active, ...waiting].map(runIdOf);
    },

    setDisabled: (name, disabled) =>
      registry.change((draft) => {
        const { job, activity: before } = recordOf(draft, name);
        // Disabling the job by hand acknowledges the failures.
        const { isDisabledByFailures, ...activity } = before;
        if (job.disabled === disabled) return isDisabledByFailures && draft.put({ job, activity });
        if (!disabled) return draft.put({ job: withoutMissedStarts({ ...job, disabled }, Date.now()), activity });
        // A scheduled run that has not started keeps its repetition.
        const record = { job: { ...job, disabled }, activity: withoutScheduledRun(activity) };
        draft.put(withoutWaiting(record, waitingRuns(record.activity), historyLimit));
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
function toBeKilled(record: JobRecord, runs: readonly ActiveRun[], historyLimit: number): JobRecord {
  return runs.reduce(
    (result, { isTimedOut: _, ...run }) =>
      run.awaitsReport
        ? killed(result, run, Date.now(), historyLimit)
        : withActive(result, { endingSinceMs: Date.now(), ...run, isToBeKilled: true }),
    record,
  );
}

function withoutWaiting(record: JobRecord, runs: readonly Run[], historyLimit: number): JobRecord {
  return runs.reduce((result, run) => cancelled(result, run, Date.now(), historyLimit), record);
}

/** Enabling a nightly job must not run it at noon. A job that runs only once has no later start, so it runs now. */
function withoutMissedStarts(job: Job, nowMs: number): Job {
  if (!isScheduled(job) || job.schedule.startsWith("R1/")) return job;
  return (nextRunMs(job, nowMs) ?? Infinity) <= nowMs ? withNextStart(job, nowMs, 0) : job;
}

/** Records the volumes of runs that an earlier release launched, before their definition is replaced. */
function withRecordedVolumes({ job, activity }: JobRecord): JobRecord {
  const active = activity.active.map((run) => ({ ...run, volumes: volumesHeldBy(run, job) }));
  return { job, activity: { ...activity, active } };
}
