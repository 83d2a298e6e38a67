import { allowsDeleting } from "../../stacks/delete-data";
import { machines } from "../model/machine";
import { keyOf, type Resource } from "../resource";
import type { Facts, StackRule, Violation } from "../rule";
import { dataNameOf, isDataVolume } from "./data-volume";

/** Counts the slaves that the update removes, including members of scale sets. */
function removedSlaves(before: readonly Resource[], after: readonly Resource[], { environment }: Facts) {
  const count = (resources: readonly Resource[]) =>
    new Map(
      machines(resources, environment)
        .filter(({ role }) => role === "slave")
        .map(({ resource, count }) => [keyOf(resource), count]),
    );
  const [old, planned] = [count(before), count(after)];
  let removed = 0;
  for (const [key, number] of old) removed += Math.max(0, number - (planned.get(key) ?? 0));
  return { removed, all: [...old.values()].reduce((sum, number) => sum + number, 0) };
}

/** A mistyped number must not empty a cluster. */
export const removals: StackRule = {
  name: "removals",
  description: "Removing many slaves at once, or any data volume, needs confirmation.",
  level: "mandatory",
  stack(resources, facts) {
    const { recorded, environment } = facts;
    const { confirmRemoval, maximumRemovedShare } = environment.policy;
    if (confirmRemoval) return [];
    const kept = new Set(resources.map(keyOf));
    const volumes = recorded
      .filter((resource) => isDataVolume(resource, environment) && !kept.has(keyOf(resource)))
      .filter((resource) => !allowsDeleting(environment.policy, dataNameOf(resource)))
      .map(
        (resource): Violation => ({
          urn: resource.urn,
          message: `the data volume ${resource.name} would be deleted with its data; if that is intended, run drover up with --delete-data ${dataNameOf(resource)}`,
        }),
      );
    const { removed, all } = removedSlaves(recorded, resources, facts);
    if (removed <= all * maximumRemovedShare) return volumes;
    const percent = Math.round(maximumRemovedShare * 100);
    return [
      ...volumes,
      {
        urn: "",
        message: `${removed} of ${all} slaves would be removed, more than ${percent} % (drover:policy.maximumRemovedShare); if that is intended, raise that setting for this update`,
      },
    ];
  },
};
