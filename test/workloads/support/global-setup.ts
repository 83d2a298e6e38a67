import { readFileSync, writeFileSync } from "node:fs";
import { configFile, stackExists } from "../../../cli/pulumi/stack";
import { npm, succeeded } from "../../cluster/support/cli";
import { environment } from "./workloads";

/** Vitest's global set-up. The teardown deletes the cluster unless it existed before the run. */
export async function setup(): Promise<() => Promise<void>> {
  const config = readFileSync(configFile(environment), "utf8");
  const existed = await stackExists(environment);
  return async () => {
    if (!existed) await succeeded(npm("down", [environment, "--yes"], { timeoutSeconds: 600 }));
    // Skipped when `down` fails, because the next attempt needs the file's encryption salt.
    writeFileSync(configFile(environment), config);
  };
}
