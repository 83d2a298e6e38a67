import { createHash } from "node:crypto";
import {
  type Action,
  type ConfigPart,
  type DrainRule,
  filesOf,
  methods,
  unitsOf,
} from "../../../templates/machine/config";

/** What the state records of one part: enough to tell what a change to it requires, and none of its content. */
export interface PartSummary {
  digest: string;
  /** The digest of the files that need the same actions, by those actions: "restart:edge.service,…". */
  files?: Record<string, string>;
  units?: string[];
  /** The digest of its images, which lets a preview name them as the cause. */
  images?: string;
  drain?: Pick<DrainRule, "unit" | "facts">;
}

/** By the name of the part. */
export type Summary = Record<string, PartSummary>;

/** Pulumi does not keep the order of keys. */
function digestOf(value: unknown): string {
  const sorted = (_key: string, each: unknown) =>
    typeof each === "object" && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1)))
      : each;
  return createHash("sha256").update(JSON.stringify(value, sorted)).digest("hex").slice(0, 16);
}

function summarizePart(part: ConfigPart): PartSummary {
  const files: Record<string, string[]> = {};
  for (const file of filesOf(part)) {
    const actions = file.onChange.map(({ method, unit }) => `${method}:${unit}`).join(",");
    if (actions) files[actions] = [...(files[actions] ?? []), digestOf(file)];
  }
  const [units, { drain, images }] = [unitsOf(part), part];
  // Text facts may have a proxy's password.
  const facts = Object.entries(drain?.facts ?? {}).map(([name, is]) => [
    name,
    typeof is === "number" ? is : digestOf(is),
  ]);
  const digests = Object.entries(files).map(([actions, all]) => [actions, digestOf(all.sort())]);
  return {
    digest: digestOf(part),
    ...(digests.length > 0 && { files: Object.fromEntries(digests) }),
    ...(units.length > 0 && { units }),
    ...(images && { images: digestOf(images) }),
    ...(drain && { drain: { unit: drain.unit, facts: Object.fromEntries(facts) } }),
  };
}

export function summarize(parts: readonly ConfigPart[]): Summary {
  return Object.fromEntries(parts.map((part) => [part.name, summarizePart(part)]));
}

/** The names of the parts that were added, changed or removed. */
export function changedParts(before: Summary, after: Summary): string[] {
  return Object.keys({ ...after, ...before }).filter((name) => before[name]?.digest !== after[name]?.digest);
}

/** What an update does to one unit. */
export interface UnitChange {
  method: Action["method"] | "start" | "stop";
  unit: string;
}

function losesFact(before: DrainRule["facts"], after: DrainRule["facts"]): boolean {
  return Object.entries(before).some(([name, was]) => {
    const is = after[name];
    return typeof was === "number" && typeof is === "number" ? is < was : is !== was;
  });
}

function actionsOf(before: PartSummary | undefined, after: PartSummary | undefined): Action[] {
  const needed = Object.keys({ ...before?.files, ...after?.files })
    .filter((actions) => before?.files?.[actions] !== after?.files?.[actions])
    .flatMap((actions) => actions.split(","))
    .map((action) => action.split(":"))
    .map(([method, unit]) => ({ method, unit }) as Action);
  const [from, to] = [before?.drain, after?.drain];
  return from && to && losesFact(from.facts, to.facts) ? [...needed, { method: "drain", unit: to.unit }] : needed;
}

/** Predicts what a machine with one configuration does to get another. The machine itself compares its actual files. */
export function unitChanges(before: Summary, after: Summary): UnitChange[] {
  const unitsIn = (summary: Summary) => Object.values(summary).flatMap(({ units = [] }) => units);
  const [had, has] = [unitsIn(before), unitsIn(after)];
  const actions = changedParts(before, after)
    .flatMap((name) => actionsOf(before[name], after[name]))
    .sort((a, b) => methods.indexOf(a.method) - methods.indexOf(b.method));
  // A unit keeps its last entry, which is the most disruptive.
  const changes = new Map<string, UnitChange["method"]>(actions.map(({ unit, method }) => [unit, method]));
  for (const unit of has) if (!had.includes(unit)) changes.set(unit, "start");
  for (const unit of had) if (!has.includes(unit)) changes.set(unit, "stop");
  return [...changes].map(([unit, method]) => ({ method, unit })).sort((a, b) => a.unit.localeCompare(b.unit));
}
