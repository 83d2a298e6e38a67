import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Kind } from "@drover/lib/definitions/exported";
import { linterFor } from "@drover/lib/definitions/lint/lint";
import { type Fields, fieldName, type Note, type Problem } from "@drover/lib/definitions/problem";
import { type DefinitionFile, inspectDefinitions } from "@drover/lib/definitions/read";
import { nameOf, type Workload, workloadsIn } from "@drover/lib/definitions/workloads";
import { newGroup } from "@drover/lib/marathon/model/root";
import { type MarathonRules, predict } from "../apps/complete";
import { rewrite } from "./rewrite";

/** An entry of `drover import --json`. */
export interface Imported {
  kind: Kind;
  id: string;
  /** Relative to the output directory. */
  file: string;
  rewritten: string[];
  warnings: string[];
  /** Why Drover rejects the definition. */
  errors: string[];
}

export interface Converted {
  report: Imported;
  value: Fields;
}

const noteText = ({ path, message }: Note): string => `${path.length > 0 ? `${fieldName(path)}: ` : ""}${message}`;
const problemText = ({ field, message }: Problem): string => `${field ? `${field}: ` : ""}${message}`;

/** The rules of a Marathon with Drover's default settings. */
export const defaultRules: MarathonRules = {
  role: "*",
  features: new Set(["external_volumes", "secrets"]),
  groups: new Map(),
};

/** Converts each app, pod and job of an export, and each group that has settings of its own. */
export function convert(source: DefinitionFile): Converted[] {
  const all = workloadsIn(source);
  const enforcing = all.filter(({ kind, value }) => kind === "group" && value.enforceRole === true);
  const rules: MarathonRules = {
    ...defaultRules,
    groups: new Map(enforcing.map(({ id }) => [id, { ...newGroup(id, ""), enforceRole: true }])),
  };
  const lint = linterFor(all);
  const hasSettings = ({ kind, value }: Workload): boolean =>
    kind !== "group" || value.enforceRole === true || String(value.dependencies ?? "") !== "";
  const usedNames = new Set<string>();
  return all.filter(hasSettings).map((original) => {
    const { kind, id } = original;
    const { value, rewritten, warnings } = rewrite(original, rules);
    // This field marks a file without members as a group.
    if (kind === "group") value.enforceRole ??= false;
    const shape = inspectDefinitions(id, JSON.stringify(value));
    const workload: Workload = { kind, id, value, describe: (path, message) => noteText({ path, message }) };
    const errors = shape.errors.length > 0 ? shape.errors.map(problemText) : predict(workload, undefined, rules).errors;
    const base = `${kind === "app" ? "" : `${kind}_`}${nameOf(original)
      .replace(/[^\w.-]|^\./g, "_")
      .slice(0, 200)}`;
    const name = usedNames.has(base) ? `${base}_${usedNames.size}` : base;
    usedNames.add(name);
    const report: Imported = {
      kind,
      id,
      file: `${errors.length > 0 ? "unsupported/" : ""}${name}.json`,
      rewritten: rewritten.map(noteText),
      warnings: [...[...warnings, ...lint(workload)].map(noteText), ...shape.warnings.map(problemText)],
      errors,
    };
    return { report, value };
  });
}

/** The reader's warnings that no definition's report repeats, such as those about the encoding or a repeated field. */
export function unreported(warnings: readonly Problem[], reports: readonly Imported[]): Problem[] {
  const reported = [...new Set(reports.flatMap((report) => report.warnings))];
  return warnings.filter((warning) => !reported.some((text) => `.${problemText(warning)}`.endsWith(`.${text}`)));
}

/** @throws Error if the directory has contents, which may be edited files of an earlier import */
export function assertEmpty(directory: string): void {
  if (existsSync(directory) && readdirSync(directory).length > 0) {
    throw new Error(`${directory} is not empty. Name another directory with --out. Nothing was written`);
  }
}

/** Only the owner can read the files, because variables often hold passwords. */
export function writeFiles(directory: string, converted: readonly Converted[]): void {
  for (const { report, value } of converted) {
    const path = join(directory, report.file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`, { flag: "wx", mode: 0o600 });
  }
}

export function renderReport(reports: readonly Imported[]): string {
  const lines = reports.flatMap(({ kind, id, file, rewritten, warnings, errors }) => {
    const verdict = errors.length > 0 ? "unsupported" : warnings.length > 0 ? "needs review" : "ready";
    return [
      `${kind} ${nameOf({ id })}: ${verdict} (${file})`,
      ...errors.map((text) => `  error: ${text}`),
      ...rewritten.map((text) => `  rewritten: ${text}`),
      ...warnings.map((text) => `  warning: ${text}`),
    ];
  });
  return printable(lines);
}

/** Joins lines without control characters: the text comes from another system, and could contain escape sequences. */
export function printable(lines: readonly string[]): string {
  return lines.map((line) => `${line.replace(/\p{Cc}/gu, " ")}\n`).join("");
}
