import { existsSync } from "node:fs";
import { chmod, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { bundlesDir, root, stateDir } from "../host/paths";
import { bundle } from "../images/bundle";
import { digestOf, filesBelow } from "../images/digest";
import { hasDockerPlugin, installDockerPlugin } from "./docker-plugin";
import type { Step } from "./step";

const stamp = join(bundlesDir, "plugins.digest");
/** The provider judges definitions by the rules of Marathon and Chronos themselves. */
const sources = [
  "plugins",
  "operations",
  "offline/docker-plugin",
  "services/marathon",
  "services/chronos",
  "stacks",
  "templates",
  "lib",
  "package-lock.json",
];
const notBundled = /\.test\.ts$|Pulumi\.[^/]+\.yaml$/;

function sourcesDigest(): string {
  return digestOf(
    root,
    sources.flatMap((path) => filesBelow(join(root, path))).filter((file) => !notBundled.test(file)),
  );
}

/** A program that Pulumi can start: hands its arguments to a bundle. */
async function writeLauncher(folder: string, name: string, bundleName: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  const file = join(folder, `pulumi-resource-${name}`);
  await writeFile(file, `#!/bin/sh\nexec node '${join(bundlesDir, `${bundleName}.cjs`)}' "$@"\n`);
  await chmod(file, 0o755);
}

/** The provider `drover`, and the docker plugin. */
export const plugins: Step = {
  name: "Pulumi plugins",
  limitMinutes: 12,
  async check() {
    return hasDockerPlugin() && existsSync(stamp) && (await readFile(stamp, "utf8")) === sourcesDigest();
  },
  async apply(note) {
    note("bundling the provider");
    await bundle({ drover: join(root, "plugins", "drover", "main.ts") }, bundlesDir);
    await writeLauncher(join(stateDir, "provider"), "drover", "drover");
    await installDockerPlugin(note);
    await writeFile(stamp, sourcesDigest());
  },
};
