import type { z } from "zod";
import type { Source } from "./configuration-error";

// People quote numbers, leave text unquoted and write yes for true. The schema says which type each setting has, so
// none of this is ambiguous.

const decimal = /^-?(0|[1-9]\d*)(\.\d+)?$/;

/** A value as the expected type; undefined when it is no spelling of that type. */
export function converted(value: unknown, expected: string): unknown {
  if (expected === "string" && (typeof value === "number" || typeof value === "boolean")) return String(value);
  if (typeof value !== "string") return undefined;
  if (expected === "number") return decimal.test(value) ? Number(value) : undefined;
  if (expected === "boolean" && /^(true|yes|on)$/i.test(value)) return true;
  if (expected === "boolean" && /^(false|no|off)$/i.test(value)) return false;
  return undefined;
}

/** The value at a path of the raw configuration. */
export function valueAt(raw: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>((at, key) => (at as Record<PropertyKey, unknown> | undefined)?.[key], raw);
}

/**
 * Converts, in place, the values that the schema has rejected only for their spelling.
 * @returns a problem for each text that YAML has already changed by reading it as a number or a boolean
 */
export function convertSpellings(raw: object, issues: readonly z.core.$ZodIssue[], source?: Source): string[] {
  return issues.flatMap((issue) => {
    if (issue.code !== "invalid_type") return [];
    const { path, expected } = issue;
    const value = converted(valueAt(raw, path), expected);
    if (value === undefined) return [];
    Reflect.set(valueAt(raw, path.slice(0, -1)) as object, path.at(-1) ?? "", value);
    const written = expected === "string" ? source?.spellingOf(path.join(".")) : undefined;
    return written ? [`drover:${path.join(".")}: YAML reads ${written} as ${value}; write "${written}"`] : [];
  });
}
