import { isDeepStrictEqual } from "node:util";
import { allowsDeleting } from "../../stacks/delete-data";
import { kindFacts } from "../clouds";
import { keyOf, type Resource, unknown } from "../resource";
import type { ResourceRule } from "../rule";
import { dataNameOf, isDataVolume } from "./data-volume";

/** The inputs whose change replaces the recorded volume. */
function replacing(before: Resource, after: Resource): string[] {
  const { fixed = [], size = "" } = kindFacts(after)?.volume ?? {};
  const values = (key: string) => [before.inputs[key], after.inputs[key]];
  const changed = fixed.filter((key) => {
    const [old, planned] = values(key);
    return planned !== unknown && !isDeepStrictEqual(old, planned);
  });
  const [old, planned] = values(size);
  return typeof old === "number" && typeof planned === "number" && planned < old ? [...changed, size] : changed;
}

/** A replacement keeps the name, so the rule `removals` does not see it. */
export const replacedData: ResourceRule = {
  name: "replaced-data",
  description: "Replacing a data volume with an empty one needs confirmation.",
  level: "mandatory",
  resource(resource, { environment, recorded }) {
    if (!isDataVolume(resource, environment) || allowsDeleting(environment.policy, dataNameOf(resource))) return [];
    const before = recorded.find((each) => keyOf(each) === keyOf(resource));
    const changed = before ? replacing(before, resource) : [];
    if (changed.length === 0) return [];
    return [
      `the data volume ${resource.name} would be replaced with an empty one, because of a change to ${changed.join(", ")}; if that is intended, run drover up with --delete-data ${dataNameOf(resource)}`,
    ];
  },
};
