import type { Environment } from "../../stacks/environment";
import { modelOf } from "../clouds";
import { machineOf } from "../model/machine";
import type { Resource } from "../resource";
import type { Billed } from "./estimate";

/** A cluster's billed items. Spot machines count at the regular price, because theirs varies. */
export function billed(resources: readonly Resource[], environment: Environment): Billed[] {
  return resources.flatMap((resource) => {
    const { size, count = 0 } = machineOf(resource, environment) ?? {};
    return [...(size === undefined ? [] : [{ what: size, count }]), ...(modelOf(resource)?.billed(resource) ?? [])];
  });
}
