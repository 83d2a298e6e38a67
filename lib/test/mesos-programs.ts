import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { cacheDir } from "../../cli/host/paths";
import { buildImages } from "../../cli/images/build";
import { mesos } from "../../cli/images/catalogue";
import { baseImage } from "../../cli/steps/base-image";

const run = promisify(execFile);

/**
 * The folder of `mesos-master`, `mesos-agent` and `libexec/`, as a slave has it: taken out of the image, which set-up
 * has made unless its sources have changed since. Kept in the cache.
 */
export async function mesosPrograms(): Promise<string> {
  const { mesos: image = "" } = await buildImages([mesos], baseImage, console.log);
  const folder = join(cacheDir, image.replace(/^.*:/, "mesos-"));
  if (existsSync(folder)) return folder;
  const half = await mkdtemp(`${folder}-`);
  const container = (await run("docker", ["create", image])).stdout.trim();
  try {
    await run("docker", ["cp", `${container}:/usr/local/lib/mesos/.`, half]);
    await rename(half, folder).catch((error: NodeJS.ErrnoException) => {
      // Other tests were quicker.
      if (error.code !== "ENOTEMPTY") throw error;
    });
  } finally {
    await run("docker", ["rm", container]);
    await rm(half, { recursive: true, force: true });
  }
  return folder;
}
