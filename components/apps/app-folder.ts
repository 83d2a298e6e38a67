import { existsSync } from "node:fs";
import { join } from "node:path";
import { packageRoot, projectRoot } from "@drover/lib/roots";
import { appRegistry } from "../../templates/cloud-init/app-registry";

/** The start of an image's name in the cluster's registry. */
export const inRegistry = `${appRegistry.host}:${appRegistry.port}/`;

/** The folder with an app's Dockerfile. The project's apps/ takes precedence over the package's examples. */
export function appFolder(name: string): string | undefined {
  const folders = [projectRoot, packageRoot].map((base) => join(base, "apps", name));
  return folders.find((folder) => existsSync(join(folder, "Dockerfile")));
}
