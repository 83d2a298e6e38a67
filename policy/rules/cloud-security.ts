import { modelOf } from "../clouds";
import { machines } from "../model/machine";
import type { ResourceRule, StackRule } from "../rule";

export const encryptedDisks: ResourceRule = {
  name: "encrypted-disks",
  description: "Every disk and volume is encrypted.",
  level: "mandatory",
  resource: (resource, { environment }) => modelOf(resource)?.unencryptedDisks(resource, environment) ?? [],
};

/** Whoever becomes root on a slave gets its cloud permissions. */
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
