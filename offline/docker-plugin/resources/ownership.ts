import { createHash } from "node:crypto";
import { canonicalProperties } from "../schema/diff";
import { PLUGIN_LABEL_PREFIX } from "../schema/labels";
import type { Properties } from "../schema/types";
import type { Values } from "../server/values";

/**
 * Two labels on every container make an interrupted run repeatable: the resource's URN, and a digest of its immutable
 * inputs. The official plugin does not read container labels back. It does for networks and volumes, so those get none.
 */
const OWNER = `${PLUGIN_LABEL_PREFIX}urn`;
const DIGEST = `${PLUGIN_LABEL_PREFIX}inputs`;

/** Whether this resource created the container, from the `same` or `other` inputs, or it is `foreign`. */
export type Ownership = "same" | "other" | "foreign";

/** @param image the id that the image's name resolved to */
export function ownershipLabels(urn: string, inputs: object, table: Properties, image: string): Record<string, string> {
  const immutable = Object.fromEntries(Object.entries(table).filter(([, property]) => property.change !== "update"));
  const digest = createHash("sha256")
    .update(canonicalProperties(inputs as Values, immutable))
    .update(image)
    .digest("hex");
  return { [OWNER]: urn, [DIGEST]: digest };
}

/** Compares an existing container's labels with those that it would get now. */
export function ownershipOf(
  existing: Record<string, string> | null | undefined,
  wanted: Record<string, string>,
): Ownership {
  if (existing?.[OWNER] !== wanted[OWNER]) return "foreign";
  return existing?.[DIGEST] === wanted[DIGEST] ? "same" : "other";
}

/** The error for a name that another owner's container already has. */
export function nameTaken(name: string, host: string, labels: Record<string, string> | null | undefined): Error {
  const owner = labels?.[OWNER];
  const ownership = owner === undefined ? "was not created by this resource" : `belongs to ${owner}`;
  return new Error(
    `a container named "${name}" exists on ${host} and ${ownership}: remove it (docker container rm ${name}) or rename this resource`,
  );
}
