import * as z from "zod";
import type { ErrorDetail } from "../types";
import { ApiError, invalidJson, invalidObject } from "./api-error";

type Issue = z.core.$ZodIssue;

/** @throws ApiError 400 with the parser's message */
export function parseJsonBody(body: Buffer): unknown {
  if (body.length === 0) throw new ApiError(400, { message: "Please specify data in JSON format", details: "no body" });
  try {
    return withoutNulls(JSON.parse(body.toString("utf8")));
  } catch (error) {
    throw new ApiError(400, { message: "Invalid JSON", details: (error as Error).message });
  }
}

/**
 * Validates a value against a schema. Unknown fields are dropped, as upstream does.
 * @throws ApiError 422 "Invalid JSON" for types, bounds and patterns; "Object is not valid" for custom rules
 */
export function checkShape<T>(schema: z.ZodType<T>, value: unknown): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const issues = result.error.issues.flatMap(leafIssues);
  const shape = issues.filter(({ code, message }) => code !== "custom" || message.startsWith("error."));
  throw shape.length > 0 ? invalidJson(toDetails(shape, value)) : invalidObject(toDetails(issues, value));
}

/** A case-insensitive enum, as upstream has. */
export function caseInsensitiveEnum<const Words extends readonly [string, ...string[]]>(words: Words) {
  const canonical = (given: unknown): unknown =>
    words.find((word) => typeof given === "string" && word.toLowerCase() === given.toLowerCase()) ?? given;
  return z.preprocess(canonical, z.enum(words));
}

/** True if an optional object is absent or has no fields. */
export function isEmpty(value: unknown): boolean {
  return value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
}

/** `["container", "portMappings", 0, "name"]` → `/container/portMappings(0)/name` */
export function detailPath(path: readonly PropertyKey[]): string {
  const text = path.map((part) => (typeof part === "number" ? `(${part})` : `/${String(part)}`)).join("");
  return text || "/";
}

/** An explicit null is treated as an omitted field. */
export function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (typeof value !== "object" || value === null) return value;
  const given = Object.entries(value).filter(([, each]) => each !== null);
  return Object.fromEntries(given.map(([key, each]) => [key, withoutNulls(each)]));
}

/** For a union, reports the issues of its last branch, which the schemas make the most general one. */
function leafIssues(issue: Issue): Issue[] {
  if (issue.code !== "invalid_union") return [issue];
  const branch = issue.errors.at(-1) ?? [];
  return branch.flatMap((inner) => leafIssues({ ...inner, path: [...issue.path, ...inner.path] } as Issue));
}

function toDetails(issues: Issue[], sent: unknown): ErrorDetail[] {
  const byPath = new Map<string, string[]>();
  for (const issue of issues) {
    const path = detailPath(issue.path);
    byPath.set(path, [...(byPath.get(path) ?? []), messageOf(issue, sent)]);
  }
  return [...byPath].map(([path, errors]) => ({ path, errors }));
}

/** Uses the messages of Play JSON, upstream's library. */
function messageOf(issue: Issue, sent: unknown): string {
  const isSized = "origin" in issue && (issue.origin === "string" || issue.origin === "array");
  switch (issue.code) {
    case "invalid_type": {
      if (!/received undefined/.test(issue.message))
        return `error.expected.${playNames[issue.expected] ?? `js${issue.expected}`}`;
      const parent = issue.path.slice(0, -1).reduce<unknown>((value, key) => Object(value)[key], sent);
      return `'${String(issue.path.at(-1))}' is undefined on object: ${quoted(parent)}`;
    }
    case "invalid_value":
      return "error.unknown.enum.literal";
    case "too_small":
      return isSized ? "error.minLength" : "error.min";
    case "too_big":
      if (issue.maximum === maxInt32) return "error.expected.int";
      return isSized ? "error.maxLength" : "error.max";
    case "invalid_format":
      return "error.pattern";
    default:
      return issue.message;
  }
}

/** The truncated JSON of a value, for an error message. */
function quoted(value: unknown): string {
  try {
    return JSON.stringify(value).slice(0, 1_000);
  } catch {
    return "(nested too deeply)";
  }
}

/** Upstream's integers are 32-bit. */
export const maxInt32 = 2 ** 31 - 1;

/** Maps zod's type names to those of Play JSON. */
const playNames: Record<string, string> = {
  number: "jsnumber",
  int: "int",
  string: "jsstring",
  boolean: "jsboolean",
  array: "jsarray",
  tuple: "jsarray",
  object: "jsobject",
  record: "jsobject",
};
