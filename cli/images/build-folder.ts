import { type ExecOptions, exec, tryExec } from "../host/exec";

/**
 * The environment of `docker build`. Newer engines have only BuildKit, and older distributions lack its client.
 * The default builder is the engine itself, which has the base image.
 */
export function builderSettings(hasBuildx: boolean): Record<string, string> {
  if (!hasBuildx) return { DOCKER_BUILDKIT: "0" };
  return { DOCKER_BUILDKIT: "1", BUILDX_BUILDER: "default", BUILDX_NO_DEFAULT_ATTESTATIONS: "1" };
}

/** Builds a folder with a Dockerfile on the host's engine. */
export async function buildFolder(
  folder: string,
  ref: string,
  options: Pick<ExecOptions, "timeoutMs" | "onLine">,
): Promise<void> {
  const hasBuildx = (await tryExec("docker", ["buildx", "version"])) !== undefined;
  const env = builderSettings(hasBuildx);
  await exec("docker", ["build", "--network", "host", "-t", ref, folder], { ...options, env }).catch((error: Error) => {
    if (hasBuildx || !/buildx|legacy builder/i.test(error.message)) throw error;
    throw new Error(`${error.message}\nThis Docker engine has no legacy builder. Install the package docker-buildx.`);
  });
}
