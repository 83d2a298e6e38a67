import { join } from "node:path";
import type { Environment } from "../../stacks/environment";
import { packageRoot } from "../host/paths";
import { pulumiEnv } from "./pulumi-env";

export const policyPack = join(packageRoot, "policy");

/**
 * The arguments with which Pulumi brings an environment up. Where it looks first, a preview with the policy pack comes
 * before any change: the pack knows by then what the update would take away, and stops it when that is not confirmed.
 */
export function updateArgs({ name, policy, slaves }: Environment): string[] {
  // A slave that waits its turn to be made again holds a worker, which the one that is on its way back may need.
  const parallel = Number(pulumiEnv().PULUMI_PARALLEL) + slaves.length;
  const update = ["up", "--yes", "--stack", name, `--parallel=${parallel}`];
  return [...update, ...(policy.previewFirst ? ["--policy-pack", policyPack] : ["--skip-preview"])];
}
