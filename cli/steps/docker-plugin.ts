import { existsSync } from "node:fs";
import { chmod, mkdir, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { build } from "esbuild";
import { tryExec } from "../host/exec";
import { binDir, pulumiHome, root } from "../host/paths";
import { dockerPluginVersion } from "../host/versions";
import { leaveOutUnusedParts } from "../images/unused-parts";
import { pulumi } from "../pulumi/stack";

/** Long enough for a slow line; where there is none, it fails at once. */
const downloadLimitMs = 10 * 60_000;

/** The name under which Pulumi looks for the plugin on PATH. */
const PLUGIN = "pulumi-resource-docker";

const folder = join(pulumiHome, "plugins", `resource-docker-v${dockerPluginVersion}`);
const binary = join(folder, PLUGIN);

/** True when Pulumi has a docker plugin. */
export const hasDockerPlugin = () => existsSync(binary);

/**
 * Installs the official docker plugin, or the stand-in of offline/docker-plugin where that cannot be downloaded. The plugin
 * that living stacks were made with stays: another one could see differences in them, and replace machines and disks.
 */
export async function installDockerPlugin(note: (text: string) => void): Promise<void> {
  // The stand-in is a script; the official plugin is a machine's program.
  const isScript = hasDockerPlugin() && (await readFile(binary)).subarray(0, 2).equals(Buffer.from("#!"));
  if (hasDockerPlugin() && !isScript) return;
  const living = isScript ? await stacksWithResources() : [];
  if (living.length > 0) {
    note(`renewing the stand-in of the docker plugin, with which ${living.join(", ")} was made`);
  } else {
    note(`fetching the docker plugin ${dockerPluginVersion}`);
    if (await download()) return;
    note("installing the stand-in of offline/docker-plugin, since it cannot be downloaded here");
  }
  await buildPlugin(folder);
}

async function stacksWithResources(): Promise<string[]> {
  const stacks = JSON.parse(await pulumi(["stack", "ls", "--json"])) as { name: string; resourceCount?: number }[];
  return stacks.filter(({ resourceCount = 0 }) => resourceCount > 0).map(({ name }) => name);
}

async function download(): Promise<boolean> {
  await rm(folder, { recursive: true, force: true });
  const install = ["plugin", "install", "resource", "docker", dockerPluginVersion];
  const env = [`PULUMI_HOME=${pulumiHome}`, "PULUMI_SKIP_UPDATE_CHECK=true"];
  return (await tryExec("env", [...env, join(binDir, "pulumi"), ...install], downloadLimitMs)) !== undefined;
}

/** Bundles the stand-in to one executable file in `directory`; returns its path. */
export async function buildPlugin(directory: string): Promise<string> {
  await mkdir(directory, { recursive: true });
  const outfile = join(directory, PLUGIN);
  await build({
    entryPoints: [join(root, "offline", "docker-plugin", "main.ts")],
    outfile: `${outfile}.new`,
    bundle: true,
    minify: true,
    keepNames: true,
    platform: "node",
    target: "node20",
    format: "cjs",
    banner: { js: "#!/usr/bin/env node" },
    plugins: [leaveOutUnusedParts],
    logLevel: "warning",
  });
  await chmod(`${outfile}.new`, 0o755);
  await rename(`${outfile}.new`, outfile);
  return outfile;
}
