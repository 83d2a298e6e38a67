import { statfsSync } from "node:fs";
import { createServer } from "node:net";
import { type Environment, environmentOf } from "../../stacks/environment";
import { readStackFile } from "../../stacks/file/read";
import { dockerInfo } from "./docker-info";
import { tryExec } from "./exec";

/** Enough for the images, the image store, the machines' disks and some of the user's images. */
const neededGb = 10;

/** Throws when the disk has less than {@link neededGb} GB free for the caller. */
export function checkFreeDisk(folder: string, statfs: typeof statfsSync = statfsSync): void {
  const { bavail, bsize } = statfs(folder);
  const freeGb = (bavail * bsize) / 1e9;
  if (freeGb < neededGb) {
    throw new Error(
      `not enough disk: ${freeGb.toFixed(1)} GB are free in ${folder}, and ${neededGb} GB are needed. \`docker system df\` shows Docker's usage.`,
    );
  }
}

/** The Docker engine's data directory. */
export async function dockerFolder(): Promise<string> {
  return (await dockerInfo()).DockerRootDir;
}

/** A command may read its environment several times. */
const printedWarnings = new Set<string>();

function warnOnce(warning: string): void {
  if (!printedWarnings.has(warning)) process.stderr.write(`warning: ${warning}\n`);
  printedWarnings.add(warning);
}

/**
 * The environment that a stack's file describes, read as the program reads it. Secrets stay encrypted: commands only
 * need to know that they are set.
 * @param warn receives one line for each deprecated setting
 * @throws ConfigurationError
 */
export function environmentIn(stack: string, yaml: string, warn: (warning: string) => void = warnOnce): Environment {
  const source = readStackFile(stack, yaml);
  return environmentOf(stack, source.config, { source, warn });
}

/** Whether a port on the loopback interface is unused. */
export function portIsFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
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
    if (own.includes(port) || (await portIsFree(port))) continue;
    throw new Error(
      `port ${port} on 127.0.0.1 is taken. \`ss -ltnp 'sport = :${port}'\` shows the process. Stop it, or choose another port: pulumi config set --path drover:frontDoor.${key} <port> -s ${stack}`,
    );
  }
}
