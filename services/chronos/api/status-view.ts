import type { JobStatus, RunStatus, RunWait } from "@drover/lib/chronos/job-status";
import { blockVolumesOf } from "@drover/lib/chronos/model/block-volumes";
import { isScheduled, parentsOf } from "@drover/lib/chronos/model/job";
import {
  type ActiveRun,
  type DelayedRun,
  type JobRecord,
  type QueuedRun,
  type Run,
  type RunReport,
  runIdOf,
} from "@drover/lib/chronos/model/run";
import { parseTaskId } from "@drover/lib/chronos/model/task-id";
import { nextRunMs } from "@drover/lib/chronos/model/timetable";
import type { JobRegistry } from "../leader/job-registry";
import type { Launcher } from "../leader/launcher";

const iso = (ms: number): string => new Date(ms).toISOString();

/** `GET job/status/{name}` */
export function jobStatus(
  record: JobRecord,
  volumesInUse: ReadonlySet<string>,
  { launcher, registry }: { launcher: Pick<Launcher, "whyUnplaced">; registry: Pick<JobRegistry, "get"> },
  nowMs = Date.now(),
): JobStatus {
  const { job, activity } = record;
  const dueMs = isScheduled(job) && !job.disabled ? nextRunMs(job, nowMs) : undefined;
  const blocker = job.concurrent || job.disabled ? undefined : activity.active[0];
  const queued = (run: QueuedRun): RunStatus => {
    const volumes = blockVolumesOf(job).filter((name) => volumesInUse.has(name));
    return waiting(
      run,
      run.queuedAtMs,
      volumes.length > 0 ? { kind: "volume", volumes } : launcher.whyUnplaced(job, run),
    );
  };
  const delayed = (run: DelayedRun): RunStatus => {
    if (blocker && run.notBeforeMs <= nowMs)
      return waiting(run, run.notBeforeMs, { kind: "run", id: runIdOf(blocker) });
    const failedAtMs = activity.history.find((report) => runIdOf(report) === runIdOf(run))?.endedAtMs;
    return waiting(run, failedAtMs ?? Math.min(run.notBeforeMs, nowMs), { kind: "retry", at: iso(run.notBeforeMs) });
  };
  const current = [
    ...activity.active.map(activeStatus),
    ...activity.delayed.map(delayed),
    ...(activity.queued ? [queued(activity.queued)] : []),
  ];
  const firstDueMs = Math.min(
    dueMs ?? Infinity,
    blocker?.blocksSinceMs ?? Infinity,
    ...activity.delayed.map(({ notBeforeMs }) => notBeforeMs),
  );
  const failedAncestor = failedAncestorOf(record, registry);
  return {
    name: job.name,
    disabled: job.disabled,
    ...(job.disabled && activity.isDisabledByFailures && { isDisabledByFailures: true }),
    schedule: isScheduled(job) ? job.schedule : "",
    parents: [...parentsOf(job)],
    ...(dueMs !== undefined && { nextRun: iso(dueMs) }),
    ...(job.maxCompletionTime > 0 && { timeoutSeconds: job.maxCompletionTime }),
    ...(job.lastSuccess !== "" && { lastSuccess: job.lastSuccess }),
    ...(job.lastError !== "" && { lastError: job.lastError }),
    current: current.sort((a, b) => Number(a.id) - Number(b.id)),
    ended: activity.history.filter(({ status }) => status !== "Running").map(endedStatus),
    ...(failedAncestor && { failedAncestor }),
    // A posted schedule may start years ago.
    ...(blocker &&
      firstDueMs <= nowMs && {
        blocked: { by: runIdOf(blocker), since: iso(Math.max(firstDueMs, blocker.launchedAtMs)) },
      }),
  };
}

/** The nearest job whose failure keeps this one from being triggered. Disabling that job acknowledges the failure. */
function failedAncestorOf(child: JobRecord, registry: Pick<JobRegistry, "get">): JobStatus["failedAncestor"] {
  const timeOf = (instant: string): number => Date.parse(instant) || 0;
  const awaited = new Set([child]);
  for (const { job, activity } of awaited) {
    // A run by hand makes up for the missed trigger.
    const succeededMs = Math.max(timeOf(job.lastSuccess), timeOf(child.job.lastSuccess));
    if (job.disabled && !activity.isDisabledByFailures) continue;
    if (job !== child.job && timeOf(job.lastError) > succeededMs) return { name: job.name, since: job.lastError };
    if (activity.queued || activity.active.length > 0) continue;
    for (const name of parentsOf(job)) {
      const parent = registry.get(name);
      // A parent that has succeeded in this round is no longer awaited.
      if (parent && !Object.hasOwn(activity.rounds, name)) awaited.add(parent);
    }
  }
  return undefined;
}

/** An entry of `GET jobs/status`: without the ended attempts that say nothing about the job's present state. */
export function briefly(status: JobStatus): JobStatus {
  const failure = status.ended.find(({ state }) => state === "failed");
  return { ...status, ended: status.ended.filter((run, index) => index === 0 || run === failure) };
}

function identityOf(run: Run): Pick<RunStatus, "id" | "taskId" | "attempt"> {
  return { id: runIdOf(run), taskId: run.taskId, attempt: run.attempt };
}

function waiting(run: Run, sinceMs: number, waitsFor: RunWait): RunStatus {
  return { ...identityOf(run), state: "queued", since: iso(sinceMs), waitsFor };
}

function activeStatus(run: ActiveRun): RunStatus {
  const { agentId, launchedAtMs, startedAtMs, endingSinceMs } = run;
  const progress = startedAtMs === undefined ? "starting" : "running";
  return {
    ...identityOf(run),
    state: run.isToBeKilled || run.killedBy ? "stopping" : progress,
    since: iso(endingSinceMs ?? startedAtMs ?? launchedAtMs),
    agentId,
    ...(startedAtMs !== undefined && { startedAt: iso(startedAtMs) }),
    ...(run.awaitsReport && { waitsFor: { kind: "report" } }),
  };
}

function endedStatus(report: RunReport): RunStatus {
  const { taskId, agentId, startedAtMs, endedAtMs = 0, message, reason, isRetried } = report;
  const failure = report.isStopped ? "stopped" : "failed";
  return {
    id: runIdOf(report),
    taskId,
    attempt: parseTaskId(taskId)?.attempt ?? 0,
    state: report.status === "Success" ? "succeeded" : failure,
    since: iso(endedAtMs),
    ...(agentId !== "" && { agentId }),
    ...(startedAtMs !== undefined && { startedAt: iso(startedAtMs) }),
    ...(message !== undefined && { message }),
    ...(reason !== undefined && { reason }),
    ...(isRetried && { isRetried }),
  };
}
