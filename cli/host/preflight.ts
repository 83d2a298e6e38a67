import { chmodSync, existsSync, statfsSync, statSync } from "node:fs";
import { isPortFree } from "@drover/lib/free-port";
import { dockerInfo, isEngineOnHost } from "../../operations/docker/host-engine";
import { tryExec } from "./exec";
import { cacheDir, passphraseFile, root, stateDir } from "./paths";

/** The free disk space that each stage needs, in GB. What an earlier stage has used is not demanded again. */
const neededGb = {
  /** A host without any of Drover's tools and images. */
  firstRun: 10,
  /** The images, their build cache, the image store and the reserve. */
  firstBuild: 6,
  /** The state, a few changed images and the machines' disks. */
  reserve: 2,
};

function freeGbIn(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return (bavail * bsize) / 1e9;
}

function requireFree(folder: string, gb: number): void {
  const freeGb = freeGbIn(folder);
  if (freeGb >= gb) return;
  throw new Error(
    `not enough disk: ${freeGb.toFixed(1)} GB are free in ${folder}, and ${gb} GB are needed. \`docker system df\` shows Docker's usage.`,
  );
}

/** Throws when the project's disk is too full. @param runsMachines whether the cluster runs on this host */
export function checkFreeDisk(runsMachines: boolean): void {
  requireFree(root, runsMachines && !existsSync(cacheDir) ? neededGb.firstRun : neededGb.reserve);
}

/** Throws when the Docker engine's disk is too full. Only an engine on the host can be checked. */
export async function checkEngineDisk(): Promise<void> {
  const { DockerRootDir: folder } = await dockerInfo();
  if (!existsSync(folder) || freeGbIn(folder) >= neededGb.firstBuild || !(await isEngineOnHost())) return;
  const hasBuilt = (await tryExec("docker", ["image", "ls", "--quiet", "drover/*"]))?.trim();
  requireFree(folder, hasBuilt ? neededGb.reserve : neededGb.firstBuild);
}

/**
 * OpenSSH rejects a key that others can read. This restores the modes that a copy of the project may have lost.
 * @param key the stack's SSH key, which need not exist yet
 * @throws Error when the file system has no modes, like Windows drives under WSL2
 */
export function checkPrivateFiles(key: string): void {
  const isOpen = (file: string) => existsSync(file) && (statSync(file).mode & 0o007) !== 0;
  if (existsSync(key) && statSync(key).mode & 0o077) chmodSync(key, 0o600);
  if (isOpen(passphraseFile)) chmodSync(passphraseFile, 0o600);
  if (!isOpen(passphraseFile)) return;
  throw new Error(
    `files in ${stateDir} cannot be made private, so OpenSSH would reject the cluster's key. Under WSL2, move the project from the Windows drive to your Linux home directory.`,
  );
}

/** The host ports that a container publishes. A missing or stopped container has none. */
async function portsOf(container: string): Promise<number[]> {
  const lines = await tryExec("docker", ["port", container]);
  return (lines ?? "").split("\n").flatMap((line) => Number(line.match(/:(\d+)$/)?.[1]) || []);
}

/** @throws Error when a port is in use by anything but this stack's load balancer */
export async function checkPorts(stack: string, ports: Readonly<Record<string, number>>): Promise<void> {
  const own = await portsOf(`drover-${stack}-front-door`);
  for (const [key, port] of Object.entries(ports)) {
    if (own.includes(port) || (await isPortFree(port, "127.0.0.1"))) continue;
    throw new Error(
      `port ${port} on 127.0.0.1 is taken. \`ss -ltnp 'sport = :${port}'\` shows the process. Stop it, or choose another port: drover config set frontDoor.${key} <port> -e ${stack}`,
    );
  }
}
