import { CronExpressionParser } from "cron-parser";
import type { ScheduledJob } from "./job";
import { zoneOf } from "./time-zone";

type CronJob = Pick<ScheduledJob, "name" | "schedule" | "scheduleTimeZone">;

/** Enough for a list of every second, minute, hour and day. */
const maxLength = 1_000;

/** Whether a schedule has the shape of a cron expression: five fields, six with seconds, or a macro such as `@daily`. */
export function isCron(schedule: string): boolean {
  return schedule.length <= maxLength && /^\s*(@\w+|\S+(\s+\S+){4,5})\s*$/.test(schedule);
}

/** Why the job's cron expression is invalid or never matches; undefined if it is usable. */
export function cronProblem(job: CronJob): string | undefined {
  try {
    firstMatchMs(job, Date.now());
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** The first time after `afterMs` that the job's cron expression matches; undefined if none is found. */
export function nextCronMs(job: CronJob, afterMs: number): number | undefined {
  try {
    return firstMatchMs(job, afterMs);
  } catch {
    // The library limits its search. One job's rare dates must not stop the scheduler.
    return undefined;
  }
}

function firstMatchMs({ name, schedule, scheduleTimeZone }: CronJob, afterMs: number): number {
  const options = {
    currentDate: new Date(afterMs),
    tz: zoneOf(scheduleTimeZone).name,
    // Without a seed, `H` would pick another time on every call.
    hashSeed: name,
  };
  return CronExpressionParser.parse(schedule.trim(), options).next().getTime();
}
