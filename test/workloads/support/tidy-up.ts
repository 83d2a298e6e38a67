import { readFileSync, writeFileSync } from "node:fs";
import { configFile, stackExists } from "../../../cli/pulumi/stack";
import { npm, succeeded } from "../../cluster/support/cli";
import { environment } from "./workloads";

/** Vitest calls this before all files, and what it gives after them. A cluster that was there before stays. */
export async function setup(): Promise<() => Promise<void>> {
  const config = readFileSync(configFile(environment), "utf8");
  const wasThere = await stackExists(environment);
  return async () => {
    if (!wasThere) await succeeded(npm("down", [environment, "--yes"], { timeoutSeconds: 600 }));
    // Not after a `down` that has failed: the next one needs the file's salt.
    writeFileSync(configFile(environment), config);
  };
}
