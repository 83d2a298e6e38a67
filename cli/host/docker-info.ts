import { exec } from "./exec";

/** The fields of `docker info` that Drover uses. */
export interface DockerInfo {
  Architecture: string;
  CgroupVersion?: string;
  DockerRootDir: string;
  OperatingSystem: string;
  SecurityOptions?: readonly string[];
  /** Some clients report an unreachable engine here and exit with 0. */
  ServerErrors?: readonly string[];
}

let known: DockerInfo | undefined;

/** Queries the Docker engine once per process. @throws Error when it does not answer */
export async function dockerInfo(): Promise<DockerInfo> {
  if (known) return known;
  const info = JSON.parse(
    await exec("docker", ["info", "--format", "{{json .}}"], { timeoutMs: 30_000 }),
  ) as DockerInfo;
  if (info.ServerErrors?.length) throw new Error(info.ServerErrors.join("\n"));
  known = info;
  return info;
}
