import { createHash, randomBytes } from "node:crypto";

/** The engine's naming options, from `pulumi:autonaming` in the stack's configuration. */
export interface AutoNaming {
  mode: "propose" | "enforce" | "disable";
  proposed: string;
}

/**
 * Generates a name as the official plugin does: the resource's name and seven random hex digits. The engine's seed makes
 * it deterministic. Returns undefined when auto-naming is disabled.
 */
export function autoName(resourceName: string, seed: Uint8Array, naming: AutoNaming | undefined): string | undefined {
  if (naming?.mode === "disable") return undefined;
  if (naming !== undefined && naming.proposed !== "") return naming.proposed;
  const random = seed.length > 0 ? createHash("sha256").update(resourceName).update(seed).digest() : randomBytes(4);
  return `${resourceName}-${random.toString("hex").slice(0, 7)}`;
}
