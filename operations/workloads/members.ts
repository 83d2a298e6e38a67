import { absoluteId, isWithin, parentOf } from "@drover/lib/marathon/model/path-id";

/** The fields of an app or a group that say what it contains and what it stores. */
export interface Tree {
  readonly id?: string;
  readonly apps?: readonly Tree[];
  readonly groups?: readonly Tree[];
  readonly container?: { readonly volumes?: readonly { containerPath?: string; persistent?: unknown }[] } | null;
}

/** An app or a group with an absolute id. */
export type Member = Tree & { readonly id: string };

const isGroup = (tree: Tree): boolean => "apps" in tree || "groups" in tree;

/** Definitions are read here before Marathon's rules have rejected the malformed ones. */
const objectsIn = <T>(list: readonly T[] | undefined): T[] =>
  Array.isArray(list) ? list.filter((each) => typeof each === "object" && each !== null) : [];

const located = (tree: Tree, base: string): Member => ({ ...tree, id: absoluteId(String(tree.id ?? ""), base) });

function groupsFrom(group: Member): Member[] {
  return [group, ...objectsIn(group.groups).flatMap((child) => groupsFrom(located(child, group.id)))];
}

/** A group and all groups below it; none for an app. */
export function groupsIn(tree: Tree): Member[] {
  return isGroup(tree) ? groupsFrom(located(tree, "/")) : [];
}

/** An app itself, or all apps below a group. */
export function appsIn(tree: Tree): Member[] {
  if (!isGroup(tree)) return [located(tree, "/")];
  return groupsIn(tree).flatMap((group) => objectsIn(group.apps).map((app) => located(app, group.id)));
}

/** Where an app mounts persistent volumes, which are destroyed with it. Block volumes outlive their app. */
export function persistentPaths({ container }: Tree): string[] {
  return objectsIn(container?.volumes)
    .filter(({ persistent }) => persistent !== undefined)
    .map(({ containerPath }) => String(containerPath));
}

/** Whether Marathon removes an app when it is sent this group: a list removes what it omits, an absent list nothing. */
export function dropsApp(tree: Tree, appId: string): boolean {
  if (appsIn(tree).some(({ id }) => id === appId)) return false;
  const closest = groupsIn(tree).findLast(({ id }) => isWithin(appId, id));
  if (!closest) return false;
  return (parentOf(appId) === closest.id ? closest.apps : closest.groups) !== undefined;
}
