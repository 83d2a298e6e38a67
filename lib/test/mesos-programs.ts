import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { cacheDir } from "../../cli/host/paths";
import { buildImages } from "../../cli/images/build";
import { mesos } from "../../cli/images/catalogue";

const run = promisify(execFile);

let programs: Promise<string> | undefined;

/**
 * A cached directory with `mesos-master`, `mesos-agent` and `libexec/`, extracted from the Mesos image. Builds the
 * image if it is out of date.
 */
export function mesosPrograms(): Promise<string> {
  programs ??= extract();
  return programs;
}

async function extract(): Promise<string> {
  const { mesos: image = "" } = await buildImages([mesos], console.log);
  const folder = join(cacheDir, image.replace(/^.*:/, "mesos-"));
  if (existsSync(folder)) return folder;
  const staging = await mkdtemp(`${folder}-`);
  const container = (await run("docker", ["create", image])).stdout.trim();
  try {
    await run("docker", ["cp", `${container}:/usr/local/lib/mesos/.`, staging]);
    await rename(staging, folder).catch((error: NodeJS.ErrnoException) => {
      // Another test extracted it first.
      if (error.code !== "ENOTEMPTY") throw error;
    });
  } finally {
    await run("docker", ["rm", container]);
    await rm(staging, { recursive: true, force: true });
  }
  return folder;
}
