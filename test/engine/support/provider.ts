import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { bundle } from "../../../cli/images/bundle";
import type { Project } from "./project";

/** Replaces a project's mock of the drover provider with the provider that an entry point serves. */
export async function useProvider(project: Project, entry: string): Promise<void> {
  const folder = join(project.folder, "provider");
  await bundle({ drover: entry }, folder);
  const launcher = join(folder, "pulumi-resource-drover");
  writeFileSync(launcher, `#!/bin/sh\nexec node '${join(folder, "drover.cjs")}' "$@"\n`, { mode: 0o755 });
  project.usePlugin(launcher, {});
}
