import { completeApp } from "@drover/lib/marathon/model/app-definition";
import { readNewApp, requiredId } from "@drover/lib/marathon/model/app-request";
import { prepareChange } from "@drover/lib/marathon/model/change-preparation";
import { readGroup, withPutGroup } from "@drover/lib/marathon/model/group-request";
import { absoluteId } from "@drover/lib/marathon/model/path-id";
import { emptyRoot, type Root } from "@drover/lib/marathon/model/root";
import type { RunSpec, Unversioned } from "@drover/lib/marathon/model/run-spec";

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
export type Put = (before: Root, definition: object) => Root;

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

/** Whether both states have the same apps and pods, all unchanged. */
export function isSame(before: Root, after: Root): boolean {
  return (
    before.specs.size === after.specs.size && [...before.specs].every(([id, spec]) => after.specs.get(id) === spec)
  );
}
