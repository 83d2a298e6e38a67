const { existsSync, readFileSync } = require("node:fs");
const { join } = require("node:path");

if (existsSync(join(__dirname, "pack.ts"))) {
  // A checkout runs the sources. The SDK's own compiler knows neither its settings nor its workspaces.
  require("tsx/cjs");
  const quickStart = "@drover/lib/pulumi/quick-start.ts";
  if (readFileSync(join(__dirname, "..", "Pulumi.yaml"), "utf8").includes(quickStart)) require(quickStart);
  require("./pack.ts");
} else {
  require("../dist/policy-pack.cjs");
}
