import { isDeepStrictEqual } from "node:util";
import { isWithin } from "@drover/lib/marathon/model/path-id";
import { type GroupInfo, type Root, withAncestors, withoutSpec, withSpec } from "@drover/lib/marathon/model/root";
import type { HistoryRecord } from "@drover/lib/marathon/stored-data";
import type { AppChange } from "./plan";

/**
 * Reverts a deployment's apps, and those of its groups that were not changed since. A group that the deployment created
 * is removed only if it is empty.
 */
export function rolledBack(root: Root, changes: readonly AppChange[], groupChanges: HistoryRecord["groups"]): Root {
  const own = groupChanges.filter(({ id, to }) => isDeepStrictEqual(root.groups.get(id), to));
  const restored = own.flatMap(({ from }) => from ?? []);
  const created = own.flatMap(({ id, from }) => (from ? [] : id));
  const groups = restored.reduce(withGroup, root.groups);
  const innermostFirst = created.sort((a, b) => b.length - a.length);
  return innermostFirst.reduce(withoutEmptyGroup, changes.reduce(withoutChange, { ...root, groups }));
}

/** Restores the previous definition with its version, so that tasks still running it are up to date again. */
function withoutChange(root: Root, { id, from }: AppChange): Root {
  return from ? withSpec(root, from) : withoutSpec(root, id);
}

function withGroup(groups: Root["groups"], group: GroupInfo): Root["groups"] {
  return new Map(withAncestors(groups, group.id, group.version)).set(group.id, group);
}

function withoutEmptyGroup(root: Root, id: string): Root {
  const others = [...root.specs.keys(), ...root.groups.keys()].filter((each) => each !== id);
  if (others.some((each) => isWithin(each, id))) return root;
  return { ...root, groups: new Map([...root.groups].filter(([each]) => each !== id)) };
}
