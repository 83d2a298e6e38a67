const { existsSync } = require("node:fs");
const { join } = require("node:path");

if (existsSync(join(__dirname, "pack.ts"))) {
  // A checkout runs the sources. The SDK's own compiler knows neither its settings nor its workspaces.
  require("tsx/cjs");
  require("@drover/lib/pulumi/quick-start.ts");
  require("./pack.ts");
} else {
  require("../dist/policy-pack.cjs");
}
