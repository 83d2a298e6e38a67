import { modelOf } from "../clouds";
import { machines } from "../model/machine";
import type { StackRule } from "../rule";

/** What a cloud allows a slave, it allows whoever becomes root there. */
export const leastRoles: StackRule = {
  name: "least-roles",
  description: "Machines have only the cloud permissions that they need for images and block volumes.",
  level: "mandatory",
  stack(resources, { environment }) {
    const core = machines(resources, environment).flatMap(({ role, resource }) => (role === "core" ? [resource] : []));
    return resources.flatMap((resource) =>
      (modelOf(resource)?.wideRights?.(resource, core, environment) ?? []).map((message) => ({
        urn: resource.urn,
        message,
      })),
    );
  },
};
