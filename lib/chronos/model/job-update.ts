import { isCron } from "./cron";
import { isScheduled, type Job, parentsOf, type ScheduledJob } from "./job";
import { type JobRecord, noActivity } from "./run";
import { countUntil, hasEmptyStart, isSamePeriod, occurrence, parseSchedule, type Schedule } from "./schedule";
import { timetableOf, withNextStart, withStartedSchedule } from "./timetable";

/**
 * The record after a job was posted. An update replaces the definition and keeps the history. It also keeps the next run
 * time and the repetitions left unless the schedule changed, and the parents' successes unless the parents changed.
 */
export function afterPost(before: JobRecord | undefined, posted: Job, nowMs: number): JobRecord {
  if (before === undefined) {
    return { job: isScheduled(posted) ? withStartedSchedule(posted, nowMs) : posted, activity: noActivity };
  }
  const job = withHistoryOf(before.job, posted);
  const rounds = haveSameParents(before.job, job) ? before.activity.rounds : {};
  return {
    job: isScheduled(job) ? rescheduled(before.job, job, nowMs) : job,
    activity: { ...before.activity, rounds, isDisabledByFailures: undefined },
  };
}

/** Clients post zeros or the counters that they read earlier, so posted counters apply only when they are ahead. */
function withHistoryOf(stored: Job, posted: Job): Job {
  const { successCount, errorCount, errorsSinceLastSuccess, lastSuccess, lastError } = stored;
  if (posted.successCount + posted.errorCount > successCount + errorCount) return posted;
  return { ...posted, successCount, errorCount, errorsSinceLastSuccess, lastSuccess, lastError };
}

function haveSameParents(one: Job, other: Job): boolean {
  const [a, b] = [parentsOf(one), parentsOf(other)];
  return a.length === b.length && a.every((name) => b.includes(name));
}

function rescheduled(stored: Job, posted: ScheduledJob, nowMs: number): ScheduledJob {
  if (isScheduled(stored) && isSameSchedule(stored, posted, nowMs)) return { ...posted, ...timetableOf(stored) };
  const job = withStartedSchedule(posted, nowMs);
  // A start that is more than a period ago only sets the time of day: moving a nightly job must not run it at noon.
  const schedule = parseSchedule(job.schedule, job.scheduleTimeZone);
  const isReference = schedule !== undefined && schedule.repetitions !== 1 && countUntil(schedule, nowMs) > 1;
  return isReference ? withNextStart(job, nowMs, 0) : job;
}

/** Whether the posted schedule is the stored one, in its current state or an earlier one, however it is spelled. */
function isSameSchedule(stored: ScheduledJob, posted: ScheduledJob, nowMs: number): boolean {
  if (stored.scheduleTimeZone !== posted.scheduleTimeZone) return false;
  if (isCron(stored.schedule) || isCron(posted.schedule)) return stored.schedule === posted.schedule;
  const current = parseSchedule(stored.schedule, stored.scheduleTimeZone);
  const wanted = parseSchedule(posted.schedule, posted.scheduleTimeZone, nowMs);
  if (current === undefined || wanted === undefined || !isSamePeriod(current.period, wanted.period)) return false;
  // Jobs that an earlier release stored have no record of what was posted.
  const original = stored.postedSchedule;
  const first = original === undefined ? undefined : parseSchedule(original, stored.scheduleTimeZone, nowMs);
  const startedAtOnce = original !== undefined && hasEmptyStart(original);
  if (hasEmptyStart(posted.schedule)) {
    if (first !== undefined) return startedAtOnce && first.repetitions === wanted.repetitions;
    return mayHaveStartedAtOnce(wanted, current, nowMs);
  }
  if (isEqual(wanted, current)) return true;
  // The original start with another count is an edit, even if that count could have led to the current state.
  if (first !== undefined && !startedAtOnce && +first.start === +wanted.start) return isEqual(wanted, first);
  return leadsTo(wanted, current, nowMs);
}

function isEqual(one: Schedule, other: Schedule): boolean {
  return one.repetitions === other.repetitions && +one.start === +other.start;
}

/** Whether launches up to `nowMs` can have turned `earlier` into `current`. Each uses one repetition and moves the start. */
function leadsTo(earlier: Schedule, current: Schedule, nowMs: number): boolean {
  const periods = countUntil(earlier, current.start.toMillis()) - 1;
  if (periods < 1 || periods > countUntil(earlier, nowMs)) return false;
  if (Number.isFinite(periods) && +occurrence(earlier, periods) !== +current.start) return false;
  if (earlier.repetitions === -1 || current.repetitions === -1) return earlier.repetitions === current.repetitions;
  const used = earlier.repetitions - current.repetitions;
  return used >= 1 && used <= periods;
}

/** Whether `current` can be a later state of `posted`, a schedule with an empty start. */
function mayHaveStartedAtOnce(posted: Schedule, current: Schedule, nowMs: number): boolean {
  if (current.start.minus(current.period).toMillis() > nowMs) return false;
  if (posted.repetitions === -1 || current.repetitions === -1) return posted.repetitions === current.repetitions;
  return posted.repetitions >= current.repetitions;
}
