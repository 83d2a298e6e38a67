import { spawn } from "node:child_process";
import type { Progress } from "../progress";
import type { SshConnection } from "./connection";

const copyTimeoutMs = 10 * 60_000;

/**
 * Copies images from the host's Docker engine to a machine, skipping those that it already has.
 * @param docker the command that runs the Docker CLI on the machine
 */
export async function copyImages(
  connection: SshConnection,
  images: readonly string[],
  progress: Progress,
  docker = "docker",
): Promise<void> {
  const format = "{{.Repository}}:{{.Tag}}";
  const present = new Set((await connection.exec(`${docker} images --format '${format}'`, 30_000)).split("\n"));
  const missing = images.filter((image) => !present.has(image));
  if (missing.length === 0) return;
  progress(`copying ${missing.join(", ")}`);
  const save = spawn("docker", ["save", ...missing], { stdio: ["ignore", "pipe", "pipe"] });
  let stderr = "";
  save.stderr.on("data", (chunk: Buffer) => {
    stderr += chunk;
  });
  const saved = new Promise<void>((resolve, reject) => {
    save.on("error", reject);
    save.on("close", (code) => (code === 0 ? resolve() : reject(new Error(`docker save failed: ${stderr.trim()}`))));
  });
  await Promise.all([saved, connection.exec(`${docker} load -q`, copyTimeoutMs, save.stdout)]);
}
