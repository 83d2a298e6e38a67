import { rmSync } from "node:fs";
import type { TestProject } from "vitest/node";
import { configFile } from "../../../cli/pulumi/stack";
import { stack } from "./environment";
import { isKept, resetCluster } from "./shared-cluster";

/** Writes the test environment's file before a project's tests, and removes the cluster after them. */
export async function setup({ config }: TestProject): Promise<() => Promise<void>> {
  const internalAuth = config.env?.DROVER_TEST_INTERNAL_AUTH === "true";
  // An interrupted run may have left a cluster.
  await resetCluster(internalAuth);
  return async () => {
    if (isKept) return;
    await resetCluster(internalAuth);
    rmSync(configFile(stack));
  };
}
