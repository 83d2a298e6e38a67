import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { providerTarget } from "../compile/targets";
import { root } from "../host/paths";
import { hasCurrentDockerPlugin, installDockerPlugin } from "./docker-plugin";
import { pluginScript, writePluginScript } from "./plugin-script";
import type { SetUpStep } from "./step";

/** Pulumi cannot find a plugin in an npm package, so Pulumi.yaml names this folder, whatever the state folder is. */
const launcherFile = join(root, ".drover", "provider", "pulumi-resource-drover");

/** The provider `drover` and the Docker plugin. */
export const plugins: SetUpStep = {
  name: "Pulumi plugins",
  limitMinutes: 12,
  async check() {
    if (!existsSync(launcherFile) || readFileSync(launcherFile, "utf8") !== (await pluginScript(providerTarget)))
      return false;
    return hasCurrentDockerPlugin();
  },
  async apply(note) {
    await writePluginScript(launcherFile, providerTarget);
    await installDockerPlugin(note);
  },
};
