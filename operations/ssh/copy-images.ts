import { execFile, spawn } from "node:child_process";
import { tmpdir } from "node:os";
import { promisify } from "node:util";
import type { SshConnection } from "@drover/lib/ssh/connection";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Progress } from "../progress";
import { loadableArchive, missingLayers, readSavedImages, type SavedImage } from "./saved-images";

const copyTimeoutMs = 10 * 60_000;
const queryTimeoutMs = 30_000;

/**
 * Copies images from the host's Docker engine to a machine. It skips the images and layers that the machine has.
 * @param docker the command that runs the Docker CLI on the machine
 */
export async function copyImages(
  connection: SshConnection,
  images: readonly string[],
  progress: Progress,
  docker = "docker",
): Promise<void> {
  const format = "{{.Repository}}:{{.Tag}}";
  const present = new Set(
    (await connection.exec(`${docker} images --format '${format}'`, machineTimeout(queryTimeoutMs))).split("\n"),
  );
  const missing = [...new Set(images)].filter((image) => !present.has(image));
  if (missing.length === 0) return;
  const [saved, onMachine] = await Promise.all([savedOnce(missing), layersOn(connection, docker)]);

  const load = async (layers: ReturnType<typeof missingLayers>) => {
    const bytes = [...layers.values()].reduce((sum, { size }) => sum + size, 0);
    progress(`copying ${missing.join(", ")} (${Math.ceil(bytes / 1e6)} MB)`);
    const archive = loadableArchive(saved, layers);
    const unreadable = new Promise<never>((_, reject) => archive.on("error", reject));
    const loaded = connection.exec(`${docker} load -q`, machineTimeout(copyTimeoutMs), archive);
    await Promise.race([loaded, unreadable]).finally(() => archive.destroy());
  };
  const [needed, all] = [missingLayers(saved, onMachine), missingLayers(saved, [])];
  await load(needed).catch((error: Error) => {
    if (needed.size === all.size || connection.isClosed) throw error;
    // Docker's classic image store does not read a layer that it has. The containerd store wants every layer.
    return load(all);
  });
}

/** The layer ids of each image on the machine. An image that is deleted meanwhile is left out. */
async function layersOn(connection: SshConnection, docker: string): Promise<string[][]> {
  const inspect = `${docker} image inspect --format '{{range .RootFS.Layers}}{{.}} {{end}}'`;
  const printed = await connection.exec(
    `${docker} images -q | sort -u | xargs -r ${inspect} || true`,
    machineTimeout(queryTimeoutMs),
  );
  return printed.split("\n").map((line) => line.trim().split(" "));
}

/** The `docker save` that contains each image, by its id and name. An update copies the same images to many machines. */
const saves = new Map<string, Promise<SavedImage[]>>();

async function savedOnce(names: readonly string[]): Promise<SavedImage[]> {
  const ids = await idsOnHost(names);
  const keyOf = (name: string) => `${ids[names.indexOf(name)]} ${name}`;
  const unsaved = names.filter((name) => !saves.has(keyOf(name)));
  if (unsaved.length > 0) {
    const saving = saveImages(unsaved);
    for (const name of unsaved) saves.set(keyOf(name), saving);
    saving.catch(() => {
      for (const name of unsaved) saves.delete(keyOf(name));
    });
  }
  const find = async (name: string) => {
    const all = (await saves.get(keyOf(name))) ?? [];
    const tagged = all.filter(({ tags }) => tags.includes(name));
    // Docker lists a name in its short form, and a digest not at all.
    return tagged.length > 0 ? tagged : all;
  };
  return [...new Set((await Promise.all(names.map(find))).flat())];
}

async function idsOnHost(names: readonly string[]): Promise<string[]> {
  const args = ["image", "inspect", "--format", "{{.Id}}", ...names];
  const { stdout } = await promisify(execFile)("docker", args, { timeout: machineTimeout(queryTimeoutMs) }).catch(
    ({ stderr, message }: Error & { stderr?: string }) => {
      throw new Error(
        `cannot copy images from this host: ${stderr?.trim() || message}\nTo build them, run: drover setup`,
      );
    },
  );
  return stdout.split("\n");
}

/** Reads images from the host's engine. */
export async function saveImages(names: readonly string[]): Promise<SavedImage[]> {
  const child = spawn("docker", ["save", ...names], {
    stdio: ["ignore", "pipe", "pipe"],
    timeout: machineTimeout(copyTimeoutMs),
  });
  let stderr = "";
  child.stderr.on("data", (chunk: Buffer) => {
    stderr += chunk;
  });
  const exited = new Promise<void>((resolve, reject) => {
    child.on("error", reject);
    child.on("close", (code) => {
      if (code === 0) return resolve();
      const cause = child.killed
        ? `timed out after ${machineTimeout(copyTimeoutMs) / 1000} s`
        : stderr.trim() || "it was interrupted";
      reject(new Error(`docker save failed: ${cause}`));
    });
  });
  const reading = readSavedImages(child.stdout).catch((error: NodeJS.ErrnoException) => {
    child.stdout.destroy();
    throw error;
  });
  const [read, exit] = await Promise.allSettled([reading, exited]);
  if (read.status === "rejected" && read.reason.syscall) {
    throw new Error(
      `cannot save images in ${tmpdir()}: ${read.reason.message}\nSet TMPDIR to a folder with enough free space.`,
    );
  }
  if (exit.status === "rejected") throw exit.reason;
  return reading;
}
