import type * as CronParser from "cron-parser";

/** The first time after `afterMs` that a cron expression matches, in UTC. @throws Error when it is invalid */
export function nextRun(schedule: string, afterMs: number): number {
  // Loaded on use: every command validates its environment, and most have no schedule.
  const { CronExpressionParser } = require("cron-parser") as typeof CronParser;
  return CronExpressionParser.parse(schedule, { tz: "UTC", currentDate: afterMs }).next().getTime();
}

/** Five fields, or six with seconds first. The parser also accepts fewer, and random values (`H`). */
export function isSchedule(text: string): boolean {
  if (!/^(\S+\s+){4,5}\S+$/.test(text) || /(?<![a-z])H/i.test(text)) return false;
  try {
    return nextRun(text, Date.now()) > 0;
  } catch {
    return false;
  }
}
