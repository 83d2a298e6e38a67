import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterAll } from "vitest";
import { parse, stringify } from "yaml";
import { configFile } from "../../../cli/pulumi/stack";
import { npm, succeeded } from "./cli";

const addresses = {
  ci: { subnet: "10.74.0.0/24", httpPort: 8074, httpsPort: 8474 },
  secure: { subnet: "10.72.0.0/24", httpPort: 8072, httpsPort: 8472 },
};

/**
 * Copies a shipped environment under another name, subnet and ports, so that a test never touches a developer's cluster.
 * The copy and its cluster are deleted after the file's tests.
 * @returns the copy's name
 */
export function useCopyOf(shipped: keyof typeof addresses): string {
  const stack = `test-${shipped}`;
  const { subnet, ...ports } = addresses[shipped];
  const config = {
    ...parse(readFileSync(configFile(shipped), "utf8")).config,
    "drover:domain": `${stack}.drover.localhost`,
    "drover:network": { subnet },
    "drover:frontDoor": ports,
  };
  const file = configFile(stack);
  // The state of an interrupted run needs the salt in its file.
  if (!existsSync(file)) writeFileSync(file, stringify({ config }));
  else if (parse(readFileSync(file, "utf8")).config?.["drover:network"]?.subnet !== subnet) {
    throw new Error(`${file} was not written by the tests, which would delete its cluster. Rename that environment.`);
  }
  afterAll(async () => {
    await succeeded(npm("down", [stack, "--yes"], { timeoutSeconds: 540 }));
    rmSync(file);
  });
  return stack;
}
