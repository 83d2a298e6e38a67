import { isWithin } from "./path-id";
import type { Root } from "./root";

/**
 * Maps each id to those of `ids` that must be deployed before it. Apps inherit the dependencies of their groups, and
 * depending on a group means depending on all its apps.
 */
export function dependenciesOf(root: Root, ids: readonly string[]): Map<string, Set<string>> {
  const result = new Map<string, Set<string>>();
  for (const id of ids) {
    const wanted = [
      ...(root.specs.get(id)?.dependencies ?? []),
      ...[...root.groups.values()].filter((group) => isWithin(id, group.id)).flatMap((group) => group.dependencies),
    ];
    const isWanted = (other: string) => other !== id && wanted.some((each) => isWithin(other, each));
    result.set(id, new Set(wanted.length > 0 ? ids.filter(isWanted) : []));
  }
  return result;
}

/** Sorts apps topologically into levels. @returns undefined if the dependencies form a cycle */
export function dependencyLevels(dependencies: ReadonlyMap<string, ReadonlySet<string>>): string[][] | undefined {
  const levels: string[][] = [];
  const placed = new Set<string>();
  let rest = [...dependencies.keys()];
  while (rest.length > 0) {
    const level = rest.filter((id) => [...(dependencies.get(id) ?? [])].every((each) => placed.has(each)));
    if (level.length === 0) return undefined;
    for (const id of level) placed.add(id);
    rest = rest.filter((id) => !placed.has(id));
    levels.push(level);
  }
  return levels;
}
