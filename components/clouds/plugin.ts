import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "@drover/lib/roots";
import { RunError, runtime } from "@pulumi/pulumi";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { hasProviderPath, providerLines } from "../project-file";

function isOnPath(plugin: string, ...moreFolders: string[]): boolean {
  const folders = [...moreFolders, ...(process.env.PATH ?? "").split(":")];
  return folders.some((folder) => existsSync(join(folder, `pulumi-resource-${plugin}`)));
}

function checkProviderPath(): void {
  const file = join(projectRoot, "Pulumi.yaml");
  // Under mocks there is no engine, and no plugin is loaded.
  if (!runtime.getEngine() || !existsSync(file) || isOnPath("drover")) return;
  if (hasProviderPath(readFileSync(file, "utf8"))) return;
  throw new RunError(`Pulumi cannot find Drover's provider. Add these lines to ${file}:\n\n${providerLines}`);
}

/**
 * Checks that Pulumi can load Drover's provider and the cloud's plugin. Pulumi's own error does not say how to get them.
 * @throws RunError with the fix
 */
export function checkPlugin(environment: Environment): void {
  checkProviderPath();
  const { PULUMI_HOME = "", PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: noDownloads } = process.env;
  const { plugin } = cloudFacts(environment);
  if (!plugin || noDownloads !== "true") return;
  const { name, version } = plugin;
  if (isOnPath(name, join(PULUMI_HOME, "plugins", `resource-${name}-v${version}`))) return;
  throw new RunError(
    `the Pulumi plugin ${name} ${version} is missing. To install it, run: drover setup --for ${environment.name}`,
  );
}
