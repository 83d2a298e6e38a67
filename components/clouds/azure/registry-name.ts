import { createHash } from "node:crypto";
import type { Environment } from "../../../stacks/environment";

/** Registry names are alphanumeric and globally unique, so this one ends in a hash. */
export function registryName(environment: Environment): string {
  const letters = environment.name.replace(/[^a-z0-9]/gi, "").toLowerCase();
  const digest = createHash("sha256").update(`${environment.name} ${environment.domain}`).digest("hex");
  return `drover${letters.slice(0, 30)}${digest.slice(0, 8)}`;
}
