import { DateTime } from "luxon";
import { blockVolumesOf } from "../model/block-volumes";
import { isScheduled, type Job } from "../model/job";
import type { ActiveRun, Activity, DelayedRun, JobRecord, Run, RunReport } from "../model/run";
import { newRun } from "../model/run";
import { nextRunMs, withNextStart } from "../model/timetable";

export interface RetryRules {
  /** `--failure_retry` */
  retryMs: number;
  /** `--disable_after_failures`; 0: never */
  disableAfter: number;
  /** `--job_history_limit` */
  historyLimit: number;
}

/**
 * Puts a run into the queue. It is dropped when one of the job waits already, when one runs and the job is not
 * concurrent, and when the job is disabled.
 */
export function enqueued(record: JobRecord, run: Run, nowMs: number): JobRecord {
  const { job, activity } = record;
  if (activity.queued || !mayRun(record)) return record;
  return { job, activity: { ...activity, queued: { ...run, queuedAtMs: nowMs } } };
}

/** Whether one more task of the job may start now. */
export function mayRun({ job, activity }: JobRecord): boolean {
  return !job.disabled && (job.concurrent || activity.active.length === 0);
}

/** Whether what falls due now has to wait for another run of the job. */
export function isBusy({ job, activity }: JobRecord): boolean {
  return activity.queued !== undefined || (!job.concurrent && activity.active.length > 0);
}

/** Puts what is due into the queue of a job that is not busy: one run, those that wait for their turn first. */
export function fallenDue(record: JobRecord, nowMs: number): JobRecord {
  const { job, activity } = record;
  const first = activity.delayed.find(({ notBeforeMs }) => notBeforeMs <= nowMs);
  if (first === undefined) {
    const queued = { ...newRun(job, nowMs), queuedAtMs: nowMs, isScheduled: true } as const;
    return { job, activity: { ...activity, queued } };
  }
  const { notBeforeMs: _, ...run } = first;
  const delayed = activity.delayed.filter((each) => each !== first);
  return enqueued({ job, activity: { ...activity, delayed } }, run, nowMs);
}

/**
 * The queued run gets its task. Only now a repetition of the schedule is used up, so none is lost while it waits. The
 * job's parents count from here on for its next run.
 */
export function launched({ job, activity }: JobRecord, agentId: string, nowMs: number): JobRecord {
  const { queued, ...rest } = activity;
  if (queued === undefined) return { job, activity };
  const { queuedAtMs: _, isScheduled: isBySchedule, ...run } = queued;
  const active: ActiveRun = { ...run, agentId, launchedAtMs: nowMs, isConfirmed: false, volumes: blockVolumesOf(job) };
  return {
    job: isBySchedule && isScheduled(job) ? withNextStart(job, nowMs, 1) : job,
    activity: { ...rest, active: [...rest.active, active], rounds: {} },
  };
}

/** Takes back a run that never started: its repetition is used up already, so it waits for its turn. */
export function requeued(record: JobRecord, run: ActiveRun, nowMs: number): JobRecord {
  const { agentId: _, launchedAtMs: __, isConfirmed: ___, startedAtMs: ____, volumes: _____, ...plain } = run;
  return withDelayed(withoutActive(record, run), { ...plain, notBeforeMs: nowMs });
}

/** What waits by the schedule is forgotten with that schedule; the clock finds what is due by the next one. */
export function withoutScheduledRun(activity: Activity): Activity {
  const { queued, ...rest } = activity;
  return queued?.isScheduled ? rest : activity;
}

/** A run has ended well: counters, and the end of a job that has no repetitions left. */
export function succeeded(record: JobRecord, run: ActiveRun, nowMs: number, historyLimit: number): JobRecord {
  const rest = withoutActive(record, run);
  const job = afterSuccess(rest, nowMs);
  return { job, activity: reported(rest.activity, reportOf(run, "Success", nowMs), historyLimit) };
}

/** What `PUT job/success/{name}` does to a definition, and the end of a run. */
export function afterSuccess(record: JobRecord, nowMs: number): Job {
  const { job } = record;
  const updated: Job = {
    ...job,
    successCount: job.successCount + 1,
    errorsSinceLastSuccess: 0,
    lastSuccess: instant(nowMs),
  };
  return hasNoRunsLeft(record, nowMs) ? { ...updated, disabled: true } : updated;
}

/**
 * A run has failed: it is tried again after a while, as long as attempts are left and nothing has failed for good since
 * the last success; else the failure counts.
 * @returns isFinal when it will not be tried again
 */
export function failed(
  record: JobRecord,
  run: ActiveRun,
  nowMs: number,
  rules: RetryRules,
): { record: JobRecord; isFinal: boolean } {
  const rest = withoutActive(record, run);
  const activity = reported(rest.activity, reportOf(run, "Fail", nowMs), rules.historyLimit);
  const { job } = record;
  const isClean =
    job.lastError === "" || (job.lastSuccess !== "" && Date.parse(job.lastSuccess) >= Date.parse(job.lastError));
  if (run.attempt < job.retries && isClean) {
    const notBeforeMs = nowMs + rules.retryMs;
    const retry = { ...newRun(job, notBeforeMs, run.attempt + 1, run.arguments), notBeforeMs };
    return { record: withDelayed({ job, activity }, retry), isFinal: false };
  }
  const errors = job.errorsSinceLastSuccess + 1;
  const isTooMuch = rules.disableAfter > 0 && errors >= rules.disableAfter;
  const failedJob: Job = {
    ...job,
    errorCount: job.errorCount + 1,
    errorsSinceLastSuccess: errors,
    lastError: instant(nowMs),
    disabled: job.disabled || isTooMuch,
  };
  return { record: { job: failedJob, activity }, isFinal: true };
}

/** Killed on request: neither a success nor an error. */
export function killed(record: JobRecord, run: ActiveRun, nowMs: number, historyLimit: number): JobRecord {
  const rest = withoutActive(record, run);
  return { ...rest, activity: reported(rest.activity, reportOf(run, "Fail", nowMs), historyLimit) };
}

export function withActive({ job, activity }: JobRecord, run: ActiveRun): JobRecord {
  const active = activity.active.map((each) => (each.taskId === run.taskId ? run : each));
  return { job, activity: { ...activity, active } };
}

/** Replaces what the history says of the same task, or adds to it. */
export function reported(activity: Activity, report: RunReport, limit: number): Activity {
  const known = activity.history.find(({ taskId }) => taskId === report.taskId);
  const others = activity.history.filter((each) => each !== known);
  return { ...activity, history: [{ ...known, ...report }, ...others].slice(0, limit) };
}

export function reportOf(run: ActiveRun, status: RunReport["status"], nowMs: number): RunReport {
  return {
    taskId: run.taskId,
    agentId: run.agentId,
    ...(run.startedAtMs === undefined ? {} : { startedAtMs: run.startedAtMs }),
    ...(status === "Running" ? {} : { endedAtMs: nowMs }),
    status,
  };
}

function withoutActive({ job, activity }: JobRecord, { taskId }: Run): JobRecord {
  return { job, activity: { ...activity, active: activity.active.filter((each) => each.taskId !== taskId) } };
}

function withDelayed({ job, activity }: JobRecord, run: DelayedRun): JobRecord {
  return { job, activity: { ...activity, delayed: [...activity.delayed, run] } };
}

/** The schedule has come to its end, and no run of the job is under way or waits. */
function hasNoRunsLeft({ job, activity: { active, queued, delayed } }: JobRecord, nowMs: number): boolean {
  if (!isScheduled(job) || active.length > 0 || queued || delayed.length > 0) return false;
  return nextRunMs(job, nowMs) === undefined;
}

function instant(ms: number): string {
  return DateTime.fromMillis(ms, { zone: "utc" }).toISO() ?? "";
}
