import { existsSync } from "node:fs";
import { join } from "node:path";
import { packageRoot, projectRoot } from "@drover/lib/roots";

/** The folder with an app's Dockerfile. The project's apps/ takes precedence over the package's examples. */
export function appFolder(name: string): string | undefined {
  const folders = [projectRoot, packageRoot].map((base) => join(base, "apps", name));
  return folders.find((folder) => existsSync(join(folder, "Dockerfile")));
}
