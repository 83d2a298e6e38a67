import { blockVolumesOf, volumesHeldBy } from "@drover/lib/chronos/model/block-volumes";
import type { Job } from "@drover/lib/chronos/model/job";
import type { ActiveRun, JobRecord } from "@drover/lib/chronos/model/run";
import { parseTaskId } from "@drover/lib/chronos/model/task-id";
import type { Logger } from "@drover/lib/log";
import { isKilledByDrain, isTerminal, type TaskStatus } from "@drover/lib/mesos/types";
import type { JobFailure } from "../notifications/notification";
import type { Draft, JobRegistry } from "./job-registry";
import {
  type Failure,
  failed,
  killed,
  type RetryRules,
  reported,
  reportOf,
  requeued,
  succeeded,
  withActive,
} from "./run-rules";
import type { Statistics } from "./statistics";
import { triggerChildren } from "./triggers";

export interface TrackerOptions {
  registry: JobRegistry;
  statistics: Statistics;
  rules: RetryRules;
  log: Logger;
  /** Kills a task, and retries until it is terminal. */
  kill: (taskId: string, agentId: string) => void;
  /** Called for a run that failed after its last retry, once that is stored. */
  onFailure: (failure: JobFailure) => void;
}

/** Drover's executors enforce a job's timeout themselves. Chronos gives them this long to do so. */
const timeoutGraceMs = 5_000;

const timeoutReason = "REASON_MAX_COMPLETION_TIME_REACHED";

/** Tracks every run from launch to termination. */
export class TaskTracker {
  constructor(private readonly options: TrackerOptions) {}

  /** Applies a status update. Resolves once it is stored and can be acknowledged. */
  async update(status: TaskStatus): Promise<void> {
    const taskId = status.task_id.value;
    const found = this.find(taskId);
    if (found === undefined || found.run.awaitsReport) {
      if (isTerminal(status.state)) await this.options.registry.change((draft) => draft.release(taskId));
      else await this.killUnknown(status);
    } else if (isTerminal(status.state)) {
      await this.options.registry.change((draft) => this.end(draft, found.name, found.run, status));
    } else {
      await this.options.registry.change((draft) => this.progress(draft, found.name, found.run, status));
    }
  }

  /**
   * `PUT task/{id}` of 2.x: reports the outcome of an async job's task.
   * @returns false if there is no such active run
   */
  async report(taskId: string, isSuccess: boolean): Promise<boolean> {
    const found = this.find(taskId);
    const record = found && this.options.registry.get(found.name);
    if (found === undefined || !record?.job.async) return false;
    const { name, run } = found;
    await this.options.registry.change((draft) => {
      // The task usually sends the report itself, so it is still running.
      draft.detach(run, volumesHeldBy(run, record.job));
      if (isKilled(run)) this.endKilled(draft, record, run);
      else this.conclude(draft, name, run, isSuccess);
    });
    return true;
  }

  /**
   * Fails the runs that have outlived their job's timeout: those of custom executors, those that await a report, and
   * those that started before the timeout was set.
   */
  async enforceTimeouts(nowMs: number): Promise<void> {
    const { registry, kill } = this.options;
    const late = registry.all().flatMap(({ job, activity }) => {
      const limitMs = job.maxCompletionTime > 0 ? job.maxCompletionTime * 1000 + timeoutGraceMs : Infinity;
      const isLate = (run: ActiveRun): boolean => !isKilled(run) && nowMs - (run.startedAtMs ?? nowMs) >= limitMs;
      return activity.active.filter(isLate).map((run) => ({ job, run }));
    });
    const changes = late.map(({ job, run }) =>
      registry.change((draft) => {
        const record = draft.get(job.name);
        if (record === undefined) return;
        if (run.awaitsReport) return this.conclude(draft, job.name, run, false, timedOut(job));
        draft.put(withActive(record, { ...run, isToBeKilled: true, isTimedOut: true, endingSinceMs: nowMs }));
        draft.afterCommit.push(() => kill(run.taskId, run.agentId));
      }),
    );
    await Promise.all(changes);
  }

  find(taskId: string): { name: string; run: ActiveRun } | undefined {
    const name = parseTaskId(taskId)?.jobName;
    const run = name && this.options.registry.get(name)?.activity.active.find((each) => each.taskId === taskId);
    return run ? { name, run } : undefined;
  }

  private progress(draft: Draft, name: string, run: ActiveRun, status: TaskStatus): void {
    const record = draft.get(name);
    if (record === undefined) return;
    const { state, timestamp } = status;
    const isStart = state === "TASK_RUNNING" && run.startedAtMs === undefined;
    const noted = withKillNoted(run, status);
    if (run.isConfirmed && !isStart && noted === run) return;
    const startedAtMs = isStart ? Math.round((timestamp ?? Date.now() / 1000) * 1000) : run.startedAtMs;
    const next: ActiveRun = { ...noted, isConfirmed: true, ...(startedAtMs === undefined ? {} : { startedAtMs }) };
    const updated = withActive(record, next);
    const report = reportOf(next, "Running", Date.now());
    draft.put({ ...updated, activity: reported(updated.activity, report, this.options.rules.historyLimit) });
  }

  private end(draft: Draft, name: string, active: ActiveRun, status: TaskStatus): void {
    const record = draft.get(name);
    if (record === undefined) return;
    const run = withKillNoted(active, status);
    // The kill outranks the state: executors of earlier releases report TASK_FINISHED for a task that exits 0 on SIGTERM.
    if (isKilled(run)) {
      this.endKilled(draft, record, run);
    } else if (status.state === "TASK_FINISHED" && record.job.async) {
      draft.put(withActive(record, { ...run, isConfirmed: true, awaitsReport: true, endingSinceMs: Date.now() }));
    } else if (status.state === "TASK_FINISHED") {
      this.conclude(draft, name, run, true);
    } else if (neverStarted(run, status)) {
      draft.put(requeued(record, run, Date.now()));
    } else {
      this.options.log.warn({ taskId: run.taskId, state: status.state, message: status.message }, "task failed");
      const failure = { message: status.message || status.state, reason: status.reason };
      this.conclude(draft, name, run, false, status.reason === timeoutReason ? timedOut(record.job) : failure);
    }
  }

  /** A run that a drain or its timeout interrupts has failed, and is retried as its job allows. Other kills are not errors. */
  private endKilled(draft: Draft, record: JobRecord, run: ActiveRun): void {
    const drained = { message: "its slave was drained", reason: "REASON_AGENT_DRAINING" };
    if (run.isTimedOut) this.conclude(draft, record.job.name, run, false, timedOut(record.job));
    else if (run.killedBy === "drain" && !run.isToBeKilled) this.conclude(draft, record.job.name, run, false, drained);
    else draft.put(killed(record, run, Date.now(), this.options.rules.historyLimit));
  }

  private conclude(draft: Draft, name: string, run: ActiveRun, isSuccess: boolean, failure?: Failure): void {
    const { rules, statistics } = this.options;
    const record = draft.get(name);
    if (record === undefined) return;
    const nowMs = Date.now();
    if (isSuccess) {
      statistics.succeeded(name, nowMs - run.dueMs);
      draft.put(succeeded(record, run, nowMs, rules.historyLimit));
      triggerChildren(draft, name, nowMs);
      return;
    }
    const outcome: { record: JobRecord; isFinal: boolean } = failed(record, run, nowMs, rules, failure);
    draft.put(outcome.record);
    if (!outcome.isFinal) return;
    statistics.failed(name);
    const { job } = outcome.record;
    const reason = failure?.message;
    const isDisabledNow = job.disabled && !record.job.disabled;
    draft.afterCommit.push(() => this.options.onFailure({ job, run, reason, isDisabledNow }));
    if (record.job.softError && (run.isTimedOut || !isKilled(run))) triggerChildren(draft, name, nowMs);
  }

  /** Kills a task whose job was deleted or whose run was abandoned. */
  private async killUnknown({ task_id, agent_id, state }: TaskStatus): Promise<void> {
    if (state === "TASK_UNREACHABLE" || state === "TASK_UNKNOWN" || agent_id === undefined) return;
    const { registry, log } = this.options;
    const task = { taskId: task_id.value, agentId: agent_id.value, isToBeKilled: true } as const;
    if (state !== "TASK_KILLING") log.warn({ taskId: task.taskId, state }, "killing an unknown task");
    this.options.kill(task.taskId, task.agentId);
    // The job of the same name is the only record of the volumes that the task may have mounted.
    const job = registry.get(parseTaskId(task.taskId)?.jobName ?? "")?.job;
    if (job) await registry.change((draft) => draft.detach(task, blockVolumesOf(job)));
  }
}

function timedOut({ maxCompletionTime }: Job): Failure {
  return { message: `timed out after ${maxCompletionTime} s (maxCompletionTime)`, reason: timeoutReason };
}

function isKilled(run: ActiveRun): boolean {
  return run.isToBeKilled === true || run.killedBy !== undefined;
}

/** Only the agent's own update names the drain; a reconciliation update may arrive before or after it. */
function withKillNoted(run: ActiveRun, status: TaskStatus): ActiveRun {
  if (status.state !== "TASK_KILLING" && status.state !== "TASK_KILLED") return run;
  const killedBy = isKilledByDrain(status) ? "drain" : (run.killedBy ?? "other");
  return killedBy === run.killedBy ? run : { ...run, killedBy };
}

/** Whether the launch never reached an agent: the master reports it lost, and there was no earlier update. */
function neverStarted(run: ActiveRun, { state, source }: TaskStatus): boolean {
  return !run.isConfirmed && state === "TASK_LOST" && source === "SOURCE_MASTER";
}
