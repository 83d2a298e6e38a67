import { readFileSync, writeFileSync } from "node:fs";
import { configFile, stackExists } from "../../../cli/pulumi/stack";
import { npm, succeeded } from "../../cluster/support/cli";
import { environment } from "./workloads";

/** Vitest's global set-up. The tests scale and restart apps, so they use an existing cluster only on request, and keep it. */
export async function setup(): Promise<() => Promise<void>> {
  const config = readFileSync(configFile(environment), "utf8");
  const existed = await stackExists(environment);
  if (existed && !process.env.DROVER_TEST_KEEP) {
    throw new Error(
      `the environment ${environment} exists, and the tests would change its apps. Run \`./drover down ${environment}\`, or set DROVER_TEST_KEEP=1 to test that cluster`,
    );
  }
  return async () => {
    if (!existed) await succeeded(npm("down", [environment, "--yes"], { timeoutSeconds: 600 }));
    // Skipped when `down` fails, because the next attempt needs the file's encryption salt.
    writeFileSync(configFile(environment), config);
  };
}
