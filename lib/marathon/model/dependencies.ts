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
