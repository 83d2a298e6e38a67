import { join } from "node:path";
import type { Environment } from "../../stacks/environment";
import { packageRoot } from "../host/paths";
import { pulumiEnv } from "./pulumi-env";

export const policyPack = join(packageRoot, "policy");

/** The arguments of `pulumi up`. With `previewFirst`, the policy pack checks a preview before anything changes. */
export function updateArgs({ name, policy, slaves }: Environment): string[] {
  // Each slave that waits to be replaced occupies a worker, which the slave being replaced may need.
  const parallel = Number(pulumiEnv().PULUMI_PARALLEL) + slaves.length;
  const update = ["up", "--yes", "--stack", name, `--parallel=${parallel}`];
  return [...update, ...(policy.previewFirst ? ["--policy-pack", policyPack] : ["--skip-preview"])];
}
