import { createHash } from "node:crypto";
import { canonicalProperties } from "../schema/diff";
import { OWN } from "../schema/labels";
import type { Properties } from "../schema/types";
import type { Values } from "../server/values";

/**
 * Two labels on every container, so that a run which was interrupted can be repeated: which resource of which stack it
 * belongs to, and a digest of those inputs that cannot change without a new container. The official plugin does not
 * read the labels of containers back; those of networks and volumes it does, so they have none of ours.
 */
const OWNER = `${OWN}urn`;
const DIGEST = `${OWN}inputs`;

/** Made by us from the `same` inputs or from `other` ones, or `foreign`. */
export type Standing = "same" | "other" | "foreign";

/** The labels for a container made from `inputs` and the image with this id, for which its name stood. */
export function ownershipLabels(urn: string, inputs: object, table: Properties, image: string): Record<string, string> {
  const lasting = Object.fromEntries(Object.entries(table).filter(([, property]) => property.change !== "update"));
  const digest = createHash("sha256")
    .update(canonicalProperties(inputs as Values, lasting))
    .update(image)
    .digest("hex");
  return { [OWNER]: urn, [DIGEST]: digest };
}

/** Compares the labels that an existing container has with those it would be given now. */
export function standing(
  existing: Record<string, string> | null | undefined,
  wanted: Record<string, string>,
): Standing {
  if (existing?.[OWNER] !== wanted[OWNER]) return "foreign";
  return existing?.[DIGEST] === wanted[DIGEST] ? "same" : "other";
}

/** The error for a name that is taken by an object which is not ours to touch. */
export function nameTaken(
  kind: string,
  name: string,
  host: string,
  labels: Record<string, string> | null | undefined,
): Error {
  const owner = labels?.[OWNER];
  const whose = owner === undefined ? "was not made by this resource" : `belongs to ${owner}`;
  return new Error(
    `a ${kind} named "${name}" exists on ${host} and ${whose}: remove it (docker ${kind} rm ${name}) or give this one another name`,
  );
}
