import { blockVolumesOf } from "@drover/lib/chronos/model/block-volumes";
import { isScheduled, type Job } from "@drover/lib/chronos/model/job";
import type { ActiveRun, Activity, DelayedRun, JobRecord, Run, RunReport } from "@drover/lib/chronos/model/run";
import { newRun, runIdOf } from "@drover/lib/chronos/model/run";
import { nextRunMs, withNextStart } from "@drover/lib/chronos/model/timetable";
import { DateTime } from "luxon";

export interface RetryRules {
  /** `--failure_retry` */
  retryMs: number;
  /** `--disable_after_failures`; 0: never */
  disableAfter: number;
  /** `--job_history_limit` */
  historyLimit: number;
}

/** Why a run failed. */
export type Failure = Pick<RunReport, "message" | "reason">;

/** The history shares one ZooKeeper node with the rest of a job's state. */
const maxMessageLength = 1_000;

/** Queues a run. It is dropped if the job is already queued, is running and not concurrent, or is disabled. */
export function enqueued(record: JobRecord, run: Run, nowMs: number): JobRecord {
  const { job, activity } = record;
  if (activity.queued || !mayRun(record)) return record;
  return { job, activity: { ...activity, queued: { ...run, queuedAtMs: nowMs } } };
}

/** Whether one more task of the job may start now. */
export function mayRun({ job, activity }: JobRecord): boolean {
  return !job.disabled && (job.concurrent || activity.active.length === 0);
}

/** Whether a due run must wait for another run of the job. */
export function isBusy({ job, activity }: JobRecord): boolean {
  return activity.queued !== undefined || (!job.concurrent && activity.active.length > 0);
}

/** Queues one due run of a job that is not busy. Delayed runs take precedence over the schedule. */
export function withDueRun(record: JobRecord, nowMs: number): JobRecord {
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
 * Marks the queued run as launched. Only now does it use up a repetition, so that none is lost while it waits. The
 * parents' success counts restart for the next run.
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

/** Delays a run that never started. It is not rescheduled, because its repetition is already used. */
export function requeued(record: JobRecord, run: ActiveRun, nowMs: number): JobRecord {
  const { agentId: _, launchedAtMs: __, isConfirmed: ___, startedAtMs: ____, volumes: _____, ...plain } = run;
  return withDelayed(withoutActive(record, run), { ...plain, notBeforeMs: nowMs });
}

/** Drops a run that the old schedule queued. The clock queues what is due under the new schedule. */
export function withoutScheduledRun(activity: Activity): Activity {
  const { queued, ...rest } = activity;
  return queued?.isScheduled ? rest : activity;
}

/** Records a successful run. */
export function succeeded(record: JobRecord, run: ActiveRun, nowMs: number, historyLimit: number): JobRecord {
  const rest = withoutActive(record, run);
  const job = afterSuccess(rest, nowMs);
  return { job, activity: reported(rest.activity, reportOf(run, "Success", nowMs), historyLimit) };
}

/** Updates a job's counters after a success, and disables it if no runs are left. */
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
 * Records a failed run. It is retried after a delay if attempts are left, and the job is enabled and has had no error
 * since its last success; otherwise it counts as an error.
 * @returns `isFinal` if there is no retry
 */
export function failed(
  record: JobRecord,
  run: ActiveRun,
  nowMs: number,
  rules: RetryRules,
  { message, reason }: Failure = {},
): { record: JobRecord; isFinal: boolean } {
  const rest = withoutActive(record, run);
  const { job } = record;
  const isClean =
    job.lastError === "" || (job.lastSuccess !== "" && Date.parse(job.lastSuccess) >= Date.parse(job.lastError));
  const isRetried = run.attempt < job.retries && isClean && !job.disabled;
  const report: RunReport = {
    ...reportOf(run, "Fail", nowMs),
    ...(message && { message: message.slice(0, maxMessageLength) }),
    ...(reason && { reason }),
    ...(isRetried && { isRetried }),
  };
  const activity = reported(rest.activity, report, rules.historyLimit);
  if (isRetried) {
    const notBeforeMs = nowMs + rules.retryMs;
    const retry = { ...newRun(job, notBeforeMs, run.attempt + 1, run.arguments), runId: runIdOf(run), notBeforeMs };
    return { record: withDelayed({ job, activity }, retry), isFinal: false };
  }
  const errors = job.errorsSinceLastSuccess + 1;
  const exceedsLimit = rules.disableAfter > 0 && errors >= rules.disableAfter;
  const failedJob: Job = {
    ...job,
    errorCount: job.errorCount + 1,
    errorsSinceLastSuccess: errors,
    lastError: instant(nowMs),
    disabled: job.disabled || exceedsLimit,
  };
  const marked = exceedsLimit && !job.disabled ? { ...activity, isDisabledByFailures: true as const } : activity;
  return { record: { job: failedJob, activity: marked }, isFinal: true };
}

/** Killed on request: neither a success nor an error. */
export function killed(record: JobRecord, run: ActiveRun, nowMs: number, historyLimit: number): JobRecord {
  const rest = withoutActive(record, run);
  const report: RunReport = { ...reportOf(run, "Fail", nowMs), isStopped: true };
  return { ...rest, activity: reported(rest.activity, report, historyLimit) };
}

/** Stops a run that is queued or waits for its retry. A scheduled run uses up its start, or it would be queued again. */
export function cancelled({ job, activity }: JobRecord, run: Run, nowMs: number, historyLimit: number): JobRecord {
  const { queued, ...rest } = activity;
  const isQueued = queued?.taskId === run.taskId;
  const delayed = activity.delayed.filter(({ taskId }) => taskId !== run.taskId);
  const report: RunReport = { ...reportOf({ ...run, agentId: "" }, "Fail", nowMs), isStopped: true };
  return {
    job: isQueued && queued.isScheduled && isScheduled(job) ? withNextStart(job, nowMs, 1) : job,
    activity: reported({ ...(isQueued ? rest : activity), delayed }, report, historyLimit),
  };
}

/** The runs that are queued or wait for their retry. */
export function waitingRuns({ queued, delayed }: Activity): Run[] {
  return [...(queued ? [queued] : []), ...delayed];
}

export function withActive({ job, activity }: JobRecord, run: ActiveRun): JobRecord {
  const active = activity.active.map((each) => (each.taskId === run.taskId ? run : each));
  return { job, activity: { ...activity, active } };
}

/** Updates the task's history entry, or adds one. */
export function reported(activity: Activity, report: RunReport, limit: number): Activity {
  const known = activity.history.find(({ taskId }) => taskId === report.taskId);
  const others = activity.history.filter((each) => each !== known);
  return { ...activity, history: [{ ...known, ...report }, ...others].slice(0, limit) };
}

export function reportOf(
  run: Run & Pick<ActiveRun, "agentId" | "startedAtMs">,
  status: RunReport["status"],
  nowMs: number,
): RunReport {
  return {
    taskId: run.taskId,
    ...(run.runId === undefined ? {} : { runId: run.runId }),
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

/** Whether the schedule has ended and no run is active or waiting. */
function hasNoRunsLeft({ job, activity: { active, queued, delayed } }: JobRecord, nowMs: number): boolean {
  if (!isScheduled(job) || active.length > 0 || queued || delayed.length > 0) return false;
  return nextRunMs(job, nowMs) === undefined;
}

function instant(ms: number): string {
  return DateTime.fromMillis(ms, { zone: "utc" }).toISO() ?? "";
}
