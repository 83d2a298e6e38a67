import { isWithin, segmentsOf } from "@drover/lib/marathon/model/path-id";
import type { Declared } from "./declared";
import { appsIn, dropsApp, groupsIn, type Member, type Tree } from "./members";

/** The group without its lists of apps, and with an empty entry for each subgroup that leads to one of `kept`. */
function skeleton(group: Member, kept: readonly string[]): Tree {
  const { apps: _, ...rest } = group;
  if (!group.groups) return rest;
  const depth = segmentsOf(group.id).length + 1;
  const listed = groupsIn(group).filter(({ id }) => segmentsOf(id).length === depth);
  const needed = kept
    .filter((id) => isWithin(id, group.id) && segmentsOf(id).length >= depth)
    .map((id) => `/${segmentsOf(id).slice(0, depth).join("/")}`)
    .filter((id) => !listed.some((child) => child.id === id));
  const groups = [...listed.map((child) => skeleton(child, kept)), ...[...new Set(needed)].map((id) => ({ id }))];
  return { ...rest, groups };
}

/**
 * How to send a group. Usually that is one request. When its lists would remove what another entry of the environment
 * declares, the group is sent without its apps, and they follow in a request that removes nothing.
 */
export function groupRequests(definition: Tree, declared: Declared): { group: Tree; apps: Member[] } {
  const [top, ...below] = groupsIn(definition);
  const foreign = [...declared.apps].filter((id) => dropsApp(definition, id));
  if (!top || foreign.length === 0) return { group: definition, apps: [] };
  const kept = [...foreign.map((id) => id.slice(0, id.lastIndexOf("/"))), ...below.map(({ id }) => id)];
  return { group: skeleton(top, kept), apps: appsIn(definition) };
}
