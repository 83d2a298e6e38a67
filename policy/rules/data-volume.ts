import type { DataName } from "../../stacks/delete-data";
import type { Environment } from "../../stacks/environment";
import { kindFacts } from "../clouds";
import { partOf } from "../model/machine";
import type { Resource } from "../resource";

/** Whether a resource is a core machine's data disk or a declared block volume. */
export function isDataVolume(resource: Resource, environment: Environment): boolean {
  if (!kindFacts(resource)?.volume) return false;
  const part = partOf(resource) ?? resource.name;
  if (part === "block-volume") return true;
  const ofCore = environment.core.some(
    ({ hostname }) => part === "core" || part === hostname || part.startsWith(`${hostname}-`),
  );
  return ofCore && /data|ssd/.test(resource.name);
}

/** The name that permits deleting a data volume. */
export function dataNameOf(resource: Resource): DataName {
  const { name } = resource;
  if (partOf(resource) === "block-volume") return `volume:${name.replace(/^volume-/, "")}`;
  return `disk:${name.replace(/-data$/, "")}`;
}
