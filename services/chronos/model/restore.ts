import { isScheduled } from "./job";
import type { JobRecord } from "./run";
import { nextRunMs, withoutOverdueStarts } from "./timetable";

/**
 * Prepares a job from a backup so that loading it starts nothing. What was pending at the time of the backup has probably
 * run since, and running it again could overwrite newer results.
 * @returns the record to store, and a description of each skipped run
 */
export function withoutPendingRuns(record: JobRecord, nowMs: number): { record: JobRecord; skipped: string[] } {
  const { queued, ...activity } = record.activity;
  const skipped = [
    ...activity.active.map(
      ({ launchedAtMs }) => `the run started at ${instant(launchedAtMs)}, which is stopped if it is still running`,
    ),
    ...(queued && !queued.isScheduled ? [`the run queued at ${instant(queued.queuedAtMs)}`] : []),
    ...activity.delayed.map(({ notBeforeMs }) => `the retry due at ${instant(notBeforeMs)}`),
  ];
  let { job } = record;
  const dueMs = isScheduled(job) && !job.disabled ? nextRunMs(job, nowMs) : undefined;
  if (isScheduled(job) && dueMs !== undefined && dueMs <= nowMs) {
    job = withoutOverdueStarts(job, nowMs);
    const nextMs = nextRunMs(job, nowMs);
    const next = nextMs === undefined ? "no repetitions are left" : `the next run is at ${instant(nextMs)}`;
    skipped.push(`the scheduled runs due since ${instant(dueMs)}; ${next}`);
  }
  // A run that Mesos no longer knows would be retried. One that is to be killed never is, and it holds its volumes.
  const active = activity.active
    .filter((run) => !run.awaitsReport)
    .map((run) => ({ ...run, isToBeKilled: true as const }));
  return { record: { job, activity: { ...activity, active, delayed: [] } }, skipped };
}

function instant(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");
}
