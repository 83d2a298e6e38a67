import * as z from "zod";
import type { ErrorDetail } from "../types";
import { assertValid, invalidObject, unknownGroup } from "./api-error";
import { completeApp } from "./app-definition";
import { type AppRequestRules, requiredId, toRequest } from "./app-request";
import { newAppSchema, path, type RawApp } from "./app-schema";
import { checkShape } from "./json-shape";
import { absoluteId, isWithin, parentOf } from "./path-id";
import { completePod } from "./pod-request";
import { podSchema, type RawPod } from "./pod-schema";
import { rolesFor } from "./roles";
import { type GroupInfo, newGroup, type Root, withAncestors } from "./root";
import { isPod, type RunSpec, type Unversioned, unversioned } from "./run-spec";

/** A submitted group. Members missing from a list are removed; an omitted list is unchanged. */
export interface RawGroup {
  id?: string;
  apps?: RawApp[];
  groups?: RawGroup[];
  dependencies?: string[];
  pods?: RawPod[];
  enforceRole?: boolean;
  scaleBy?: number;
  version?: string;
}

/** `GET /v2/groups` lists the status of each pod, with its definition under `spec`. */
function podDefinition(pod: unknown): unknown {
  return typeof pod === "object" && pod !== null && "spec" in pod ? pod.spec : pod;
}

export const groupSchema: z.ZodType<RawGroup> = z.lazy(() =>
  z.object({
    id: path.optional(),
    apps: z.array(newAppSchema).optional(),
    groups: z.array(groupSchema).optional(),
    dependencies: z.array(z.string().min(1)).optional(),
    pods: z.array(z.preprocess(podDefinition, podSchema)).optional(),
    enforceRole: z.boolean().optional(),
    scaleBy: z.number().min(0).optional(),
    version: z.string().optional(),
  }),
);

/** Limits nested groups, so that parsing cannot overflow the stack. */
const maxDepth = 50;

/** @throws ApiError 422 */
export function readGroup(body: unknown): RawGroup {
  if (depthOf(body) > maxDepth) {
    throw invalidObject([{ path: "/groups", errors: [`must not be nested more than ${maxDepth} deep`] }]);
  }
  const group = checkShape(groupSchema, body);
  assertValid(missingIds(group, ""));
  return group;
}

/**
 * The version to roll back to, if the request has only a version. The version of a complete exported group is ignored.
 * @throws ApiError 422 if `version` or `scaleBy` is combined with other fields
 */
export function rollbackVersionOf({ id: _id, version, scaleBy, ...others }: RawGroup): string | undefined {
  const isExport = others.apps && others.groups && others.dependencies && scaleBy === undefined;
  if (isExport) return undefined;
  const hasOthers = Object.values(others).some((value) => value !== undefined);
  const errors = ["not allowed in conjunction with other properties."];
  assertValid([
    ...(version !== undefined && (scaleBy !== undefined || hasOthers) ? [{ path: "/version", errors }] : []),
    ...(scaleBy !== undefined && (version !== undefined || hasOthers) ? [{ path: "/scaleBy", errors }] : []),
  ]);
  return version;
}

interface DesiredRoot {
  specs: Map<string, Unversioned | RunSpec>;
  groups: ReadonlyMap<string, GroupInfo>;
}

/**
 * The desired state after `PUT /v2/groups/<id>`.
 * @throws ApiError 422 for an invalid app, 404 when scaling a missing group
 */
export function withPutGroup(
  root: Root,
  id: string,
  group: RawGroup,
  version: string,
  rules: AppRequestRules,
): DesiredRoot {
  const desired: DesiredRoot = { specs: new Map(root.specs), groups: root.groups };
  if (group.scaleBy !== undefined) return scaled(desired, root, id, group.scaleBy);
  put(desired, id, group, version, rules);
  return desired;
}

/** The desired state after rolling a group back to `previous`. */
export function withRolledBackGroup(root: Root, id: string, previous: Root): DesiredRoot {
  const outside = ([each]: [string, unknown]) => !isWithin(each, id);
  const inside = ([each]: [string, unknown]) => isWithin(each, id);
  const specs = [...previous.specs].filter(inside).map(([each, spec]): [string, Unversioned | RunSpec] => {
    const current = root.specs.get(each);
    return [each, current?.version === spec.version ? current : unversioned(spec)];
  });
  return {
    specs: new Map<string, Unversioned | RunSpec>([...[...root.specs].filter(outside), ...specs]),
    groups: new Map([...[...root.groups].filter(outside), ...[...previous.groups].filter(inside)]),
  };
}

function put(desired: DesiredRoot, id: string, group: RawGroup, version: string, rules: AppRequestRules): void {
  const before = desired.groups.get(id) ?? newGroup(id, version);
  const dependencies = group.dependencies?.map((each) => absoluteId(each, parentOf(id))) ?? before.dependencies;
  const groups = withAncestors(desired.groups, id, version);
  const enforceRole = group.enforceRole === undefined ? {} : { enforceRole: group.enforceRole };
  assertValid(enforceRoleProblems(id, group, desired.groups.get(id)));
  desired.groups = new Map(groups).set(id, { ...before, ...enforceRole, dependencies, version });
  if (group.apps) putApps(desired, id, group.apps, rules);
  for (const pod of group.pods ?? []) {
    const spec = completePod(pod, rules, desired.groups, id);
    assertChildOf(spec.id, id, "/pods");
    desired.specs.set(spec.id, spec);
  }
  if (group.groups) {
    const kept = group.groups.map((child) => absoluteId(child.id ?? "", id));
    for (const child of kept) assertChildOf(child, id, "/groups");
    removeOthers(desired, id, kept);
    for (const child of group.groups) put(desired, absoluteId(child.id ?? "", id), child, version, rules);
  }
}

function putApps(desired: DesiredRoot, id: string, raw: RawApp[], rules: AppRequestRules): void {
  const requests = raw.map((each) => toRequest(each, id, rules));
  const ids = new Set(requests.map(requiredId));
  for (const [other, spec] of [...desired.specs]) {
    if (!isPod(spec) && parentOf(other) === id && !ids.has(other)) desired.specs.delete(other);
  }
  for (const [index, request] of requests.entries()) {
    const appId = requiredId(request);
    assertChildOf(appId, id, `/apps(${index})/id`);
    desired.specs.set(
      appId,
      completeApp(appId, request.app, { role: rolesFor(appId, desired.groups, rules.role).initial }),
    );
  }
}

/** @throws ApiError 422 unless `id` is a direct child of `group` */
function assertChildOf(id: string, group: string, path: string): void {
  if (parentOf(id) === group && id !== group) return;
  throw invalidObject([{ path, errors: [`Identifier is not child of '${group}'`] }]);
}

/** Removes the subgroups that are not in `kept`, with their contents. */
function removeOthers(desired: DesiredRoot, id: string, kept: readonly string[]): void {
  const isKept = (each: string) => !isWithin(each, id) || each === id || kept.some((child) => isWithin(each, child));
  desired.groups = new Map([...desired.groups].filter(([each]) => isKept(each)));
  for (const spec of [...desired.specs.keys()]) {
    if (parentOf(spec) !== id && !isKept(spec)) desired.specs.delete(spec);
  }
}

function scaled(desired: DesiredRoot, root: Root, id: string, factor: number): DesiredRoot {
  if (!root.groups.has(id)) throw unknownGroup(id);
  for (const spec of root.specs.values()) {
    if (!isWithin(spec.id, id)) continue;
    desired.specs.set(spec.id, { ...unversioned(spec), instances: Math.ceil(spec.instances * factor) });
  }
  return desired;
}

/** A role change restarts tasks, so it cannot be combined with changes to the group's members. */
function enforceRoleProblems(id: string, group: RawGroup, before: GroupInfo | undefined): ErrorDetail[] {
  const { enforceRole } = group;
  const path = "/enforceRole";
  if (enforceRole === undefined) return [];
  if (enforceRole && (id === "/" || parentOf(id) !== "/")) {
    return [{ path, errors: [`enforceRole can only be set for top-level groups, and ${id} is not top-level`] }];
  }
  const hasServices = (group.apps ?? group.groups ?? group.pods) !== undefined;
  if (before === undefined || !hasServices || enforceRole === (before.enforceRole ?? false)) return [];
  const message = "enforceRole cannot be modified in a request that adds, removes or modifies services";
  return [{ path, errors: [`${message}; please make these changes in separate requests.`] }];
}

function missingIds(group: RawGroup, path: string): ErrorDetail[] {
  return (group.groups ?? []).flatMap((child, index) => [
    ...(child.id === undefined ? [{ path: `${path}/groups(${index})/id`, errors: ["error.path.missing"] }] : []),
    ...missingIds(child, `${path}/groups(${index})`),
  ]);
}

function depthOf(body: unknown): number {
  let level: unknown[] = [body];
  let depth = 0;
  while (level.length > 0 && depth <= maxDepth) {
    level = level.flatMap((each) => {
      const children = typeof each === "object" && each !== null && "groups" in each ? each.groups : [];
      return Array.isArray(children) ? children : [];
    });
    depth++;
  }
  return depth;
}
