import type { FileSystem } from "@drover/lib/block-volume";
import { cloudFacts } from "../../stacks/clouds";
import { ConfigurationError, type Environment } from "../../stacks/environment";
import { invalidSetting } from "../../stacks/invalid-setting";

/**
 * A block volume that an environment declares.
 * Slaves depend on it, so they release it before it is deleted.
 */
export interface PlannedVolume {
  name: string;
  sizeGb: number;
  fs: FileSystem;
  /** The cloud's volume type; undefined for the cloud's default. */
  type?: string;
  /** Undefined if any zone can attach it, or if the cloud chooses. */
  zone?: string;
  /** Keep it when it is no longer declared, and when the stack is destroyed. */
  protect: boolean;
}

/** The declared volumes with their defaults, sorted by name. */
export function plannedVolumes(environment: Environment): PlannedVolume[] {
  const { defaultType } = cloudFacts(environment).volumes;
  return Object.entries(environment.blockVolumes)
    .map(([name, { protect, type, ...rest }]) => ({
      name,
      ...rest,
      type: type ?? defaultType(rest.zone),
      protect: protect ?? environment.purpose === "production",
    }))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** @throws ConfigurationError that lists the declared volumes which the cloud cannot create */
export function checkBlockVolumes(environment: Environment): void {
  const { problem } = cloudFacts(environment).volumes;
  const problems = plannedVolumes(environment).flatMap((volume) => {
    const found = problem(volume);
    if (!found) return [];
    const { key, allowed } = found;
    return [invalidSetting(`blockVolumes.${volume.name}.${key}`, volume[key], `it must be ${allowed}`)];
  });
  if (problems.length > 0) throw new ConfigurationError(environment.name, problems);
}

/** Whether the store of block volumes must outlive the stack. In production it must, because tasks create volumes too. */
export function keepsBlockVolumes(environment: Environment): boolean {
  return environment.purpose === "production" || plannedVolumes(environment).some(({ protect }) => protect);
}
