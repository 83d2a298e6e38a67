const units = [
  ["day", 86_400],
  ["hour", 3_600],
  ["minute", 60],
  ["second", 1],
] as const;

const relative = new Intl.RelativeTimeFormat("en", { numeric: "auto" });

/** "5 minutes ago" or "in 2 hours"; as a duration, "5 minutes". */
export function formatRelative(time: number, now: number, asDuration = false): string {
  const seconds = Math.round((time - now) / 1000);
  const [unit, length] = units.find(([, length]) => Math.abs(seconds) >= length) ?? ["second", 1];
  const count = Math.trunc(seconds / length);
  if (!asDuration) return relative.format(count, unit);
  return new Intl.NumberFormat("en", { style: "unit", unit, unitDisplay: "long" }).format(Math.abs(count));
}

/** "0.4 s", "42 s" or "5 minutes". Clocks of different machines may make a short phase negative. */
export function formatElapsed(ms: number): string {
  if (ms >= 120_000) return formatRelative(ms, 0, true);
  return `${(Math.max(0, ms) / 1000).toFixed(ms < 10_000 ? 1 : 0)} s`;
}
