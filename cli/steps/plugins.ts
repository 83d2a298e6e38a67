import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "../../operations/ssh/shell";
import { compile } from "../compile/compile";
import { writeAtomically } from "../compile/stamp";
import { providerTarget } from "../compile/targets";
import { root } from "../host/paths";
import { hasCurrentDockerPlugin, installDockerPlugin } from "./docker-plugin";
import type { Step } from "./step";

/** Pulumi cannot find a plugin in an npm package, so Pulumi.yaml names this folder, whatever the state folder is. */
const launcherFile = join(root, ".drover", "provider", "pulumi-resource-drover");

async function launcher(): Promise<string> {
  return `#!/bin/sh\nexec node ${shellWord((await compile(providerTarget)).code)} "$@"\n`;
}

/** The provider `drover` and the Docker plugin. */
export const plugins: Step = {
  name: "Pulumi plugins",
  limitMinutes: 12,
  async check() {
    if (!existsSync(launcherFile) || readFileSync(launcherFile, "utf8") !== (await launcher())) return false;
    return hasCurrentDockerPlugin();
  },
  async apply(note) {
    writeAtomically(launcherFile, await launcher(), 0o755);
    await installDockerPlugin(note);
  },
};
