const { existsSync, readFileSync } = require("node:fs");
const { join } = require("node:path");

const isCheckout = existsSync(join(__dirname, "pack.ts"));
const runner = "@pulumi/pulumi/cmd/run-policy-pack";

if (isCheckout) {
  // A checkout runs the sources. The SDK's own compiler knows neither its settings nor its workspaces.
  require("tsx/cjs");
  const quickStart = "@drover/lib/pulumi/quick-start.ts";
  if (readFileSync(join(__dirname, "..", "Pulumi.yaml"), "utf8").includes(quickStart)) require(quickStart);
}

if (require.main === module) {
  // Started by Drover's launcher. The SDK would load its TypeScript compiler, and then this file again.
  const sdk = require(`${runner}/run`);
  const { run } = sdk;
  sdk.run = (options) => run({ ...options, typeScript: false });
  delete require.cache[__filename];
  require(runner);
} else {
  require(isCheckout ? "./pack.ts" : "../dist/policy-pack.cjs");
}
