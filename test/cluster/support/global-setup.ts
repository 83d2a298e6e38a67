import { existsSync, rmSync, writeFileSync } from "node:fs";
import type { TestProject } from "vitest/node";
import { configFile } from "../../../cli/pulumi/stack";
import { npm, succeeded } from "./cli";
import { environmentFile, stack } from "./environment";

async function removeCluster(): Promise<void> {
  if (!existsSync(configFile(stack))) return;
  await succeeded(npm("down", [stack, "--yes"], { timeoutSeconds: 600 }));
  rmSync(configFile(stack));
}

/**
 * Writes the test environment's file before a project's tests, and removes the cluster after them.
 * With `DROVER_TEST_KEEP=1` the cluster is reused and kept. An environment named by `DROVER_TEST_ENV` is the caller's.
 */
export async function setup({ config }: TestProject): Promise<() => Promise<void>> {
  const keep = Boolean(process.env.DROVER_TEST_KEEP ?? process.env.DROVER_TEST_ENV);
  // An interrupted run may have left one in any state.
  if (!keep) await removeCluster();
  const internalAuth = config.env?.DROVER_TEST_INTERNAL_AUTH === "true";
  if (!existsSync(configFile(stack))) writeFileSync(configFile(stack), environmentFile(internalAuth));
  return async () => {
    if (!keep) await removeCluster();
  };
}
