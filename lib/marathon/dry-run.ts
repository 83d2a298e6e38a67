import type { MarathonClient } from "./client";
import { completeApp } from "./model/app-definition";
import { readNewApp, requiredId } from "./model/app-request";
import { prepareChange, withId } from "./model/change-preparation";
import { readGroup, withPutGroup } from "./model/group-request";
import { absoluteId } from "./model/path-id";
import { emptyRoot, type Root } from "./model/root";
import type { RunSpec, Unversioned } from "./model/run-spec";
import { strictValidationProblems } from "./model/strict-validation";
import type { ErrorDetail } from "./types";

/** Must match the flags in components/core/marathon.ts. */
export const rules = { role: "*", features: new Set(["task_killing", "external_volumes", "secrets"]) };
const changeRules = { servicePorts: { first: 10_000, last: 20_000 }, defaultRole: rules.role };
const version = "new";

/** Marathon's state without any app. */
export const empty: Root = emptyRoot("");

/**
 * Computes Marathon's state after a PUT, with Marathon's own code. Defaults are filled in, and an unchanged app remains
 * the same object.
 * @throws ApiError 422 with the path of every invalid field
 */
export type Put = (before: Root, definition: unknown) => Root;

export const putApp: Put = (before, definition) => {
  const request = readNewApp(definition, "/", rules);
  const id = requiredId(request);
  const specs = new Map<string, Unversioned | RunSpec>(before.specs).set(id, completeApp(id, request.app, rules));
  return prepareChange(before, { specs, groups: before.groups }, version, changeRules);
};

export const putGroup: Put = (before, definition) => {
  const group = readGroup(definition);
  const wanted = withPutGroup(before, absoluteId(group.id ?? "/"), group, version, rules);
  return prepareChange(before, wanted, version, changeRules);
};

/**
 * What Marathon's strict validation would reject. Marathon tolerates the errors that a stored app already has, so it is
 * queried if there are any. If it does not respond, the verdict is left to it.
 * @param marathon undefined for a cluster that does not exist yet
 */
export async function strictProblems(wanted: Root, marathon: MarathonClient | undefined): Promise<ErrorDetail[]> {
  const suspects = [...wanted.specs.values()].filter((spec) => strictValidationProblems(spec, undefined).length > 0);
  if (suspects.length === 0) return [];
  const problemsOf = async (spec: RunSpec) => {
    const stored = await marathon?.tryFindApp(spec.id);
    const found = strictValidationProblems(spec, stored && putApp(empty, stored).specs.get(spec.id));
    return wanted.specs.size > 1 ? found.map((problem) => withId(problem, spec.id)) : found;
  };
  try {
    // Upstream's image does not have these rules.
    if (marathon && (await marathon.info()).buildref !== "drover") return [];
    return (await Promise.all(suspects.map(problemsOf))).flat();
  } catch {
    return [];
  }
}

/** Whether both states have the same apps and pods, all unchanged. */
export function isSame(before: Root, after: Root): boolean {
  return (
    before.specs.size === after.specs.size && [...before.specs].every(([id, spec]) => after.specs.get(id) === spec)
  );
}
