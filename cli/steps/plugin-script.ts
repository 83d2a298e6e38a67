import { join } from "node:path";
import { compile, type Target } from "../compile/compile";
import { writeAtomically } from "../compile/stamp";
import { packageRoot } from "../host/paths";

/** By then a plugin has answered its first requests. */
const writeCacheAfterMs = 700;

/** An executable that runs a compiled plugin from V8's code cache. */
export async function pluginScript(target: Target): Promise<string> {
  const { code } = await compile(target);
  const [loader, ...args] = [
    join(packageRoot, "cli", "code-cache.cjs"),
    code,
    `${target.output}.cache`,
    writeCacheAfterMs,
  ].map((value) => JSON.stringify(value));
  // Node.js 20 parses these certificates at every start, and Pulumi starts one Docker plugin after the other.
  const node = target.usesNoTls ? "-S NODE_EXTRA_CA_CERTS= node" : "node";
  // A plugin mostly waits. Optimizing its code would cost more CPU time than it saves.
  return `#!/usr/bin/env ${node}
require("node:v8").setFlagsFromString("--no-opt");
require(${loader}).requireCached(${args.join(", ")});
`;
}

export async function writePluginScript(file: string, target: Target): Promise<void> {
  writeAtomically(file, await pluginScript(target), 0o755);
  // The project may declare ES modules, and the file has no extension.
  writeAtomically(join(file, "..", "package.json"), '{ "type": "commonjs" }\n');
}
