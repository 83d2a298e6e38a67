import { existsSync } from "node:fs";
import { join } from "node:path";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { exec } from "../host/exec";
import { binDir, pulumiHome } from "../host/paths";
import { pulumiEnv } from "../pulumi/pulumi-env";
import type { Step } from "./step";

const limitMinutes = 15;

/** Where Pulumi keeps a plugin that it has fetched. */
export function pluginBinary({ name, version }: { name: string; version: string }): string {
  return join(pulumiHome, "plugins", `resource-${name}-v${version}`, `pulumi-resource-${name}`);
}

/**
 * The Pulumi plugin of a cloud, undefined where none is needed. Left to itself, Pulumi would look for those of all
 * clouds at every start (Pulumi's own switch for that is in system/pulumi-env.ts).
 */
export function cloudPlugin(environment: Environment): Step | undefined {
  const { plugin } = cloudFacts(environment);
  if (!plugin) return undefined;
  const { name, version } = plugin;
  const binary = pluginBinary(plugin);
  return {
    name: `Pulumi plugin ${name} ${version}`,
    limitMinutes,
    check: async () => existsSync(binary),
    async apply(note) {
      note("fetching it");
      await exec(join(binDir, "pulumi"), ["plugin", "install", "resource", name, version], {
        env: pulumiEnv(),
        limitMs: limitMinutes * 60_000,
      });
    },
  };
}
