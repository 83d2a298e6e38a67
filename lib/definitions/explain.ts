import type * as z from "zod";
import { isFields, type Path } from "./problem";

type Issue = z.core.$ZodIssue;

const typeNames: Record<string, string> = {
  number: "a number",
  int: "a whole number",
  string: "a string",
  boolean: "true or false",
  array: "a list",
  tuple: "a list",
  object: "an object",
  record: "an object",
};

const idRule = "may contain only lower-case letters, digits, inner hyphens and dots, with / between groups";

/** A validation issue in plain words, with the allowed values and the value that was given. */
export function explainIssue(issue: Issue, root: unknown): { path: Path; message: string }[] {
  const path = issue.path as Path;
  if (issue.code === "invalid_union" && !issue.message.startsWith("must")) {
    const branches = issue.errors.map((branch) =>
      branch.map((inner) => ({ ...inner, path: [...path, ...inner.path] })),
    );
    // A branch that got past the type check describes the problem best.
    const deeper = branches.findLast((branch) => branch.some((inner) => inner.path.length > path.length));
    if (deeper) return deeper.flatMap((inner) => explainIssue(inner as Issue, root));
  }
  const value = path.reduce<unknown>((parent, key) => Object(parent)[key], root);
  if (value === undefined) return [{ path, message: "is required" }];
  const rule = ruleOf(issue, value);
  return [{ path, message: `${rule}${isFields(value) ? "" : ` (got ${shown(value)})`}${hint(issue, value)}` }];
}

function ruleOf(issue: Issue, value: unknown): string {
  if (issue.message === "error.pattern") return idRule;
  // The schema has its own words.
  if (issue.message.startsWith("must")) return issue.message;
  switch (issue.code) {
    case "invalid_type":
      return `must be ${typeNames[issue.expected] ?? issue.expected}`;
    case "invalid_value":
      return `must be ${issue.values.length > 1 ? "one of " : ""}${issue.values.join(", ")}`;
    case "invalid_union":
      return issue.errors.flatMap(([first]) => (first ? ruleOf(first, value) : [])).join(", or ");
    case "invalid_key":
      return "is not a valid name";
    case "too_small":
      if (typeof value === "number") return `must be at least ${issue.minimum}`;
      return issue.minimum === 1 ? "must not be empty" : `must have at least ${issue.minimum} items`;
    case "too_big":
      if (typeof value === "number") return `must be at most ${issue.maximum}`;
      return `must have at most ${issue.maximum} ${typeof value === "string" ? "characters" : "items"}`;
    default:
      return issue.message;
  }
}

function hint({ path, message }: Issue, value: unknown): string {
  if (typeof value !== "string") return "";
  if (message === "error.pattern") return `. Try ${shown(value.trim().toLowerCase().replace(/[_ ]/g, "-"))}`;
  if (!["mem", "disk", "size"].includes(String(path.at(-1)))) return "";
  const [, amount, unit] = /^(\d+(?:\.\d+)?) ?([mg])i?b?$/i.exec(value) ?? [];
  return `. The unit is MB${unit ? `: write ${Number(amount) * (/g/i.test(unit) ? 1024 : 1)}` : ""}`;
}

function shown(value: unknown): string {
  const text = typeof value === "number" ? String(value) : JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
