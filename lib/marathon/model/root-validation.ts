import { dependencyLevels } from "../../dependency-levels";
import type { ErrorDetail } from "../types";
import { dependenciesOf } from "./dependencies";
import { groupIdProblems } from "./path-id";
import { appsOf, type Root } from "./root";
import { exclusiveVolumes } from "./volume-validation";

/** Validates the rules that span apps and groups. */
export function rootProblems(root: Root): ErrorDetail[] {
  return [...groupProblems(root), ...sharedVolumeProblems(root), ...cycleProblems(root)];
}

function groupProblems({ specs, groups }: Root): ErrorDetail[] {
  return [...groups.keys()].flatMap((id) => [
    ...groupIdProblems(id).map((error) => ({ path: "/id", errors: [`${id.slice(0, 200)} ${error}`] })),
    ...(specs.has(id)
      ? [{ path: "/id", errors: [`Groups and Applications may not have the same identifier, but ${id} is both.`] }]
      : []),
  ]);
}

function sharedVolumeProblems(root: Root): ErrorDetail[] {
  const users = new Map<string, string[]>();
  for (const app of appsOf(root)) {
    for (const name of exclusiveVolumes(app)) users.set(name, [...(users.get(name) ?? []), app.id]);
  }
  return [...users]
    .filter(([, ids]) => ids.length > 1)
    .map(([name, ids]) => ({
      path: "/container/volumes",
      errors: [`External volume ${name} is used by several apps: ${ids.join(", ")}`],
    }));
}

function cycleProblems(root: Root): ErrorDetail[] {
  const { cycle } = dependencyLevels(dependenciesOf(root, [...root.specs.keys()]));
  return cycle.length === 0 ? [] : [{ path: "/", errors: ["Dependency graph has cyclic dependencies."] }];
}
