import type { AppDefinition } from "../types";
import { ancestorsOf, isWithin } from "./path-id";
import { isPod, type PodSpec, type RunSpec } from "./run-spec";

/** A group's own fields. Membership is derived from the ids of apps and pods. */
export interface GroupInfo {
  id: string;
  dependencies: string[];
  version: string;
  /** Top-level groups only: members must use the group's name as their Mesos role. */
  enforceRole?: boolean;
}

/** The desired state of all apps, pods and groups. Immutable. */
export interface Root {
  specs: ReadonlyMap<string, RunSpec>;
  groups: ReadonlyMap<string, GroupInfo>;
}

export function emptyRoot(version: string): Root {
  return { specs: new Map(), groups: new Map([["/", newGroup("/", version)]]) };
}

export function newGroup(id: string, version: string): GroupInfo {
  return { id, dependencies: [], version };
}

/** Adds or replaces an app or pod, and creates its missing ancestor groups. */
export function withSpec(root: Root, spec: RunSpec): Root {
  const specs = new Map(root.specs).set(spec.id, spec);
  return { specs, groups: withAncestors(root.groups, spec.id, spec.version) };
}

export function withoutSpec(root: Root, id: string): Root {
  const specs = new Map(root.specs);
  specs.delete(id);
  return { ...root, specs };
}

/** Removes a group and its contents. The root group is only emptied. */
export function withoutGroup(root: Root, id: string): Root {
  const isKept = ([each]: [string, unknown]) => !isWithin(each, id) || each === "/";
  return { specs: new Map([...root.specs].filter(isKept)), groups: new Map([...root.groups].filter(isKept)) };
}

export function appOf({ specs }: Root, id: string): AppDefinition | undefined {
  const spec = specs.get(id);
  return spec && !isPod(spec) ? spec : undefined;
}

export function podOf({ specs }: Root, id: string): PodSpec | undefined {
  const spec = specs.get(id);
  return spec && isPod(spec) ? spec : undefined;
}

export function appsOf({ specs }: Root): AppDefinition[] {
  return [...specs.values()].filter((spec): spec is AppDefinition => !isPod(spec));
}

export function podsOf({ specs }: Root): PodSpec[] {
  return [...specs.values()].filter((spec): spec is PodSpec => isPod(spec));
}

export function appsWithin(root: Root, group: string): AppDefinition[] {
  return appsOf(root).filter((app) => isWithin(app.id, group));
}

/** Adds the missing ancestor groups of an id. */
export function withAncestors(
  groups: ReadonlyMap<string, GroupInfo>,
  id: string,
  version: string,
): ReadonlyMap<string, GroupInfo> {
  const missing = ancestorsOf(id).filter((ancestor) => !groups.has(ancestor));
  if (missing.length === 0) return groups;
  return new Map([...groups, ...missing.map((each): [string, GroupInfo] => [each, newGroup(each, version)])]);
}
