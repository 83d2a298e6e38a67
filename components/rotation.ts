import type * as pulumi from "@pulumi/pulumi";
import { RotationDone } from "../plugins/drover/sdk/resources";
import type { Declaration } from "./declaration";

/**
 * Records the rotation step once everything has applied it. The resource waits for the cluster, so it is not its child.
 * @param everything the cluster and its apps; called once the program has declared them all
 */
export function finishRotationStep(
  { environment, prefix, check }: Declaration,
  everything: () => pulumi.Resource[],
): void {
  const { rotation } = environment;
  if (rotation > 0)
    new RotationDone(
      `${prefix}rotation`,
      { rotation },
      { dependsOn: check.passed.then<pulumi.Resource[], never>(everything) },
    );
}
