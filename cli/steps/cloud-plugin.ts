import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { peerDependencies } from "../../package.json";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { exec } from "../host/exec";
import { binDir, packageRoot, pulumiHome } from "../host/paths";
import { pulumiEnv } from "../pulumi/pulumi-env";
import type { SetUpStep } from "./step";

const limitMinutes = 15;

/** Where Pulumi keeps a downloaded plugin. */
export function pluginBinary({ name, version }: { name: string; version: string }): string {
  return join(pulumiHome, "plugins", `resource-${name}-v${version}`, `pulumi-resource-${name}`);
}

/** The command that installs the SDK of an environment's cloud, if it is missing. The SDKs are optional peer dependencies. */
export function cloudSdkInstallation(environment: Environment): string | undefined {
  const { plugin } = cloudFacts(environment);
  if (!plugin) return undefined;
  const sdk = `@pulumi/${plugin.name}` as keyof typeof peerDependencies;
  const folders = createRequire(join(packageRoot, "package.json")).resolve.paths(sdk) ?? [];
  if (folders.some((folder) => existsSync(join(folder, sdk)))) return undefined;
  // A plugin may be newer than its SDK.
  return `npm install --save-exact ${sdk}@${peerDependencies[sdk]}`;
}

/** @throws Error when the SDK of an environment's cloud is not installed */
export function checkCloudSdk(environment: Environment): void {
  const command = cloudSdkInstallation(environment);
  if (command) throw new Error(`${environment.name} needs the Pulumi SDK for ${environment.cloud}. Run: ${command}`);
}

/**
 * Installs the Pulumi plugin of an environment's cloud, if it has one. Pulumi's automatic download is turned off,
 * because it would look for the plugins of all clouds at every start.
 */
export function cloudPlugin(environment: Environment): SetUpStep | undefined {
  const { plugin } = cloudFacts(environment);
  if (!plugin) return undefined;
  const { name, version } = plugin;
  const binary = pluginBinary(plugin);
  return {
    name: `Pulumi plugin ${name} ${version}`,
    limitMinutes,
    check: async () => existsSync(binary),
    async apply(note) {
      note("downloading");
      await exec(join(binDir, "pulumi"), ["plugin", "install", "resource", name, version], {
        env: pulumiEnv(),
        timeoutMs: limitMinutes * 60_000,
      });
    },
  };
}
