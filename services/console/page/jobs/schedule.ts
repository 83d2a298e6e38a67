const units = ["year", "month", "week", "day", "hour", "minute", "second"] as const;

const interval =
  /^R(\d*)\/([^/]*)\/P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/;

export interface Schedule {
  /** "every day", or "every 2 hours, 3 more times". */
  text: string;
  /** ISO 8601; absent if no run is left. */
  next?: string;
}

/** Describes an ISO 8601 repeating interval. Any other text, such as a cron expression, is returned unchanged. */
export function readSchedule(schedule: string): Schedule {
  const [, times = "", start = "", ...counts] = interval.exec(schedule) ?? [];
  const parts = units.flatMap((unit, index) => {
    const count = Number(counts[index] ?? 0);
    return count === 0 ? [] : [{ count, unit }];
  });
  if (parts.length === 0) return { text: schedule };
  if (times === "0") return { text: "no runs left" };
  const next = start || undefined;
  if (times === "1") return { text: "once", next };
  const [first] = parts;
  const period =
    parts.length === 1 && first?.count === 1
      ? first.unit
      : parts.map(({ count, unit }) => `${count} ${unit}${count === 1 ? "" : "s"}`).join(" and ");
  return { text: `every ${period}${times ? `, ${times} more times` : ""}`, next };
}
