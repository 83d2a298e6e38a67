import { closeSync, existsSync, openSync, readFileSync, readSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { dockerPluginTarget } from "../compile/targets";
import { tryExec } from "../host/exec";
import { binDir, pulumiHome } from "../host/paths";
import { dockerPluginVersion } from "../host/versions";
import { pulumi } from "../pulumi/stack";
import { pluginScript, writePluginScript } from "./plugin-script";

/** Allows for a slow connection. Without one, the download fails at once. */
const downloadTimeoutMs = 10 * 60_000;

const fileName = "pulumi-resource-docker";
const folder = join(pulumiHome, "plugins", `resource-docker-v${dockerPluginVersion}`);
const binary = join(folder, fileName);

/** The fallback is a script, and the official plugin is a large executable. */
function installedPlugin(): "official" | "fallback" | undefined {
  if (!existsSync(binary)) return undefined;
  const [file, start] = [openSync(binary, "r"), Buffer.alloc(2)];
  readSync(file, start);
  closeSync(file);
  return start.toString() === "#!" ? "fallback" : "official";
}

/** Whether Pulumi has the official plugin or this release's fallback. */
export async function hasCurrentDockerPlugin(): Promise<boolean> {
  const installed = installedPlugin();
  return (
    installed === "official" ||
    (installed === "fallback" && readFileSync(binary, "utf8") === (await pluginScript(dockerPluginTarget)))
  );
}

/**
 * Installs the official Docker plugin, or the fallback in offline/docker-plugin if the download fails. The plugin that
 * created running stacks stays: the other one could find differences in them, and replace machines and disks.
 */
export async function installDockerPlugin(note: (text: string) => void): Promise<void> {
  const installed = installedPlugin();
  if (installed === "official") return;
  const running = installed === "fallback" ? await stacksWithResources() : [];
  if (running.length > 0) {
    note(`updating the fallback Docker plugin, which created ${running.join(", ")}`);
  } else {
    note(`downloading the Docker plugin ${dockerPluginVersion}`);
    if (await download()) return;
    note("the download failed; installing the fallback Docker plugin");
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
  return (await tryExec("env", [...env, join(binDir, "pulumi"), ...install], downloadTimeoutMs)) !== undefined;
}

/** Writes the fallback plugin into a directory. @returns the executable's path */
export async function buildPlugin(directory: string): Promise<string> {
  const file = join(directory, fileName);
  await writePluginScript(file, dockerPluginTarget);
  return file;
}
