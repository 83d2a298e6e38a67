import type { Rule } from "./types";

/** An integer within inclusive bounds. */
export function between(min: number, max = Number.MAX_SAFE_INTEGER): Rule<number> {
  return (value) => {
    if (value >= min && value <= max) return undefined;
    return max === Number.MAX_SAFE_INTEGER ? `must be at least ${min}` : `must be from ${min} to ${max}`;
  };
}

/** A string that matches the pattern. `form` completes "must be …". */
export function matching(pattern: RegExp, form: string): Rule<string> {
  return (value) => (pattern.test(value) ? undefined : `must be ${form}`);
}

/** Applies a rule to every element of a list. */
export function each<T>(rule: Rule<T>): Rule<T[]> {
  return (values) => {
    for (const [index, value] of values.entries()) {
      const violation = rule(value);
      if (violation !== undefined) return `element ${index}: ${violation}`;
    }
    return undefined;
  };
}

export const port = between(1, 65535);

export const absolutePath = matching(/^\//, "an absolute path");

/** The engine's own grammar for names of containers and volumes. */
export const objectName = matching(
  /^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/,
  "letters, digits, underscores, dots and hyphens, and must begin with a letter or digit",
);

export const keyValue = matching(/^[^=]+=/, "of the form KEY=value");

export const capability = matching(/^(ALL|CAP_[A-Z_]+)$/, "a capability such as CAP_NET_ADMIN, or ALL");

export const duration: Rule<Duration> = (value) =>
  parseDuration(value) === undefined ? "must be a duration such as 500ms, 10s or 1m30s" : undefined;

/** A Go duration: `0s`, `500ms`, `1m30s`. */
export type Duration = string;

const NANOSECONDS: Record<string, number> = { ns: 1, us: 1e3, µs: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9 };

/** The duration in nanoseconds; undefined when `text` is invalid. */
export function parseDuration(text: Duration): number | undefined {
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ns|us|\u00b5s|ms|s|m|h)/gy)];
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
