/** A Go duration: `0s`, `500ms`, `1m30s`. */
export type Duration = string;

const NANOSECONDS: Record<string, number> = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9 };

/** The duration in nanoseconds; undefined when `text` is invalid. */
export function parseDuration(text: Duration): number | undefined {
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ns|us|µs|ms|s|m|h)/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== text) return undefined;
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * (NANOSECONDS[unit ?? ""] ?? Number.NaN), 0);
}

/** Formats nanoseconds as Go does: `0s`, `500ms`, `1m0s`, `1h0m30s`. */
export function formatDuration(nanoseconds: number): Duration {
  if (nanoseconds > 0 && nanoseconds < 1e9) {
    const unit = nanoseconds < 1e3 ? "ns" : nanoseconds < 1e6 ? "µs" : "ms";
    return `${nanoseconds / (NANOSECONDS[unit] ?? 1)}${unit}`;
  }
  const minutes = Math.floor(nanoseconds / 60e9);
  const hours = Math.floor(minutes / 60);
  return `${hours > 0 ? `${hours}h` : ""}${minutes > 0 ? `${minutes % 60}m` : ""}${(nanoseconds % 60e9) / 1e9}s`;
}
