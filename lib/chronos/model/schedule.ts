import { DateTime, Duration, type Zone } from "luxon";
import { zoneOf } from "./time-zone";

/** An ISO 8601 repeating interval. */
export interface Schedule {
  /** The remaining runs; -1 for unlimited. */
  repetitions: number;
  /** The next run. */
  start: DateTime;
  /** The date and time of `start` as written, in UTC. They differ from it when daylight saving time skips that time. */
  wallClock: DateTime;
  period: Duration;
}

const pattern = /^R(\d*)\/(.*)\/(P.*)$/;
/** An unsigned ISO 8601 period with at least one component. */
const periodPattern = /^P(?=\d|T\d)(\d+Y)?(\d+M)?(\d+W)?(\d+D)?(T(?=\d)(\d+H)?(\d+M)?(\d+([.,]\d{1,3})?S)?)?$/;

/** Upstream rejects earlier starts. */
export const earliestStart = DateTime.fromISO("1970-01-01T00:00:01.000Z", { zone: "utc" });

/**
 * Parses `R[n]/<start>/<period>`. An empty start means a second ago, so that the job runs at once.
 * @param timeZone if not empty, replaces the start's zone and keeps its wall-clock time
 * @returns undefined if the text is invalid
 */
export function parseSchedule(text: string, timeZone: string, nowMs = Date.now()): Schedule | undefined {
  const [, count, startText, periodText = ""] = pattern.exec(text) ?? [];
  if (count === undefined || startText === undefined || !periodPattern.test(periodText)) return undefined;
  const repetitions = count === "" ? -1 : Number(count);
  const written =
    startText === ""
      ? DateTime.fromMillis(nowMs - 1000, { zone: zoneOf(timeZone) })
      : DateTime.fromISO(startText, { zone: "utc", setZone: true });
  const period = Duration.fromISO(periodText.replace(",", "."));
  if (!Number.isSafeInteger(repetitions) || !written.isValid || !period.isValid) return undefined;
  const wallClock = wallClockOf(written);
  const start = timeZone === "" ? written : inZone(wallClock, zoneOf(timeZone), written.offset);
  return { repetitions, start, wallClock, period };
}

export function formatSchedule({ repetitions, start, period }: Schedule): string {
  return `R${repetitions === -1 ? "" : repetitions}/${start.toISO()}/${period.toISO()}`;
}

/** Pads the one-digit fields that upstream accepts in a start: `2030-1-5T3:00Z` becomes `2030-01-05T03:00Z`. */
export function withPaddedStart(text: string): string {
  return text.replace(/(?<=^R\d*\/\d{4})-\d{1,2}(-\d{1,2})?(T\d{1,2}(:\d{1,2}){0,2})?(?!\d)/, (fields) =>
    fields.replace(/(?<!\d)\d(?!\d)/g, "0$&"),
  );
}

export function hasEmptyStart(text: string): boolean {
  return /^R\d*\/\//.test(text);
}

/**
 * The schedule with its first start after `nowMs`.
 * @param used repetitions to subtract; a launch uses one, however many periods were missed
 * @param origin an earlier state of the schedule to count from. Counting from the last run would make adjustments
 * permanent: 02:30 moved to 03:30 by daylight saving time, or the 31st moved to the 28th by February.
 */
export function advance(schedule: Schedule, nowMs: number, used = 1, origin = schedule): Schedule {
  const { repetitions, period } = schedule;
  const left = repetitions === -1 ? -1 : Math.max(0, repetitions - used);
  if (period.toMillis() === 0) return { ...schedule, repetitions: left };
  const start = occurrence(origin, countUntil(origin, Math.max(nowMs, schedule.start.toMillis())));
  // The next start is outside the range of dates, so the schedule ends.
  if (!start.isValid) return { ...schedule, repetitions: 0 };
  return { repetitions: left, start, wallClock: wallClockOf(start), period };
}

/** How many starts lie at or before `ms`, whatever the repetitions; infinitely many for a period of zero. */
export function countUntil(schedule: Schedule, ms: number): number {
  const elapsedMs = ms - schedule.start.toMillis();
  if (elapsedMs < 0) return 0;
  const averageMs = schedule.period.reconfigure({ conversionAccuracy: "longterm" }).as("milliseconds");
  if (averageMs === 0) return Number.POSITIVE_INFINITY;
  let index = Math.floor(elapsedMs / averageMs);
  while (index > 0 && !(occurrence(schedule, index).toMillis() <= ms)) index--;
  while (occurrence(schedule, index).toMillis() <= ms) index++;
  return index;
}

/** The start that is `index` periods after the first. Days, months and years follow the calendar; hours are exact. */
export function occurrence({ start, wallClock, period }: Schedule, index: number): DateTime {
  if (index === 0) return start;
  const { months, days, ms } = partsOf(period);
  if (months === 0 && days === 0) return start.plus(ms * index);
  return inZone(wallClock.plus({ months: months * index, days: days * index }), start.zone).plus(ms * index);
}

/** Whether two periods give the same starts, as `PT1H` and `PT60M` do. */
export function isSamePeriod(one: Duration, other: Duration): boolean {
  const [a, b] = [partsOf(one), partsOf(other)];
  return a.months === b.months && a.days === b.days && a.ms === b.ms;
}

function partsOf({ years, months, weeks, days, hours, minutes, seconds, milliseconds }: Duration) {
  const ms = ((hours * 60 + minutes) * 60 + seconds) * 1000 + milliseconds;
  return { months: years * 12 + months, days: weeks * 7 + days, ms };
}

function wallClockOf(time: DateTime): DateTime {
  return time.setZone("utc", { keepLocalTime: true });
}

/**
 * The moment at which the zone's clocks show `wallClock`. A skipped time moves forward by the length of the gap.
 * @param offset chooses between the two moments of a repeated time; otherwise the first one is used
 */
function inZone(wallClock: DateTime, zone: Zone, offset?: number): DateTime {
  const time = wallClock.setZone(zone, { keepLocalTime: true });
  if (!time.isValid) return time;
  const candidates = time.getPossibleOffsets();
  return candidates.find((each) => each.offset === offset) ?? DateTime.min(...candidates) ?? time;
}
