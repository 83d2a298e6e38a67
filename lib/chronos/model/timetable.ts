import { isCron, nextCronMs } from "./cron";
import type { ScheduledJob } from "./job";
import { advance, countUntil, formatSchedule, hasEmptyStart, parseSchedule } from "./schedule";

/** When the job is due next; undefined when its schedule has ended. */
export function nextRunMs(job: ScheduledJob, nowMs: number): number | undefined {
  // A release without cron support drops `nextRunMs` when it hands a deleted job's schedule to a child.
  if (isCron(job.schedule)) return job.nextRunMs ?? nextCronMs(job, nowMs);
  const schedule = parseSchedule(job.schedule, job.scheduleTimeZone);
  return schedule === undefined || schedule.repetitions === 0 ? undefined : schedule.start.toMillis();
}

/** Starts a posted schedule at `nowMs`, which fixes the time that an empty start or a cron expression refers to. */
export function withStartedSchedule(posted: ScheduledJob, nowMs: number): ScheduledJob {
  const job = { ...posted, postedSchedule: posted.schedule };
  if (isCron(job.schedule)) return { ...job, nextRunMs: nextCronMs(job, nowMs) };
  if (!hasEmptyStart(job.schedule)) return job;
  const start = parseSchedule(job.schedule, job.scheduleTimeZone, nowMs)?.start.toISO();
  return { ...job, schedule: job.schedule.replace("//", `/${start}/`) };
}

/**
 * Moves a job that is due to its first start after `nowMs`.
 * @param used repetitions to subtract
 */
export function withNextStart(job: ScheduledJob, nowMs: number, used: number): ScheduledJob {
  if (isCron(job.schedule)) {
    // Counted from the due time if possible: a late launch in a repeated hour must not match the same time again.
    const following = nextCronMs(job, job.nextRunMs ?? nowMs);
    return { ...job, nextRunMs: following !== undefined && following > nowMs ? following : nextCronMs(job, nowMs) };
  }
  const { scheduleOrigin = job.schedule } = job;
  const schedule = parseSchedule(job.schedule, job.scheduleTimeZone);
  const origin = parseSchedule(scheduleOrigin, job.scheduleTimeZone);
  if (schedule === undefined || origin === undefined) return job;
  return { ...job, scheduleOrigin, schedule: formatSchedule(advance(schedule, nowMs, used, origin)) };
}

/** Skips every start up to `nowMs` as if it had run. */
export function withoutOverdueStarts(job: ScheduledJob, nowMs: number): ScheduledJob {
  const schedule = parseSchedule(job.schedule, job.scheduleTimeZone);
  const origin = parseSchedule(job.scheduleOrigin ?? job.schedule, job.scheduleTimeZone);
  if (schedule === undefined || origin === undefined) return withNextStart(job, nowMs, 0);
  const passed = countUntil(origin, nowMs);
  const used = Number.isFinite(passed) ? passed - countUntil(origin, schedule.start.toMillis()) + 1 : passed;
  return withNextStart(job, nowMs, used);
}

/** The schedule of a job together with its progress. */
export function timetableOf({ schedule, scheduleTimeZone, postedSchedule, scheduleOrigin, nextRunMs }: ScheduledJob) {
  return {
    schedule,
    scheduleTimeZone,
    ...(postedSchedule === undefined ? {} : { postedSchedule }),
    ...(scheduleOrigin === undefined ? {} : { scheduleOrigin }),
    ...(nextRunMs === undefined ? {} : { nextRunMs }),
  };
}
