import { poll } from "@drover/lib/poll";
import { shellWord } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { seedScript } from "../../components/clouds/docker/seed-script";
import { exec, tryExec } from "../host/exec";
import { exclusively } from "../host/mutex";
import { digestOf } from "./digest";

// An image store is a volume with a prepared data root of dockerd. Machines on Docker start with hard links into it.

const daemonTimeoutSeconds = 60;

/** Marks image stores as a cache. */
export const storeLabel = "drover.cache=image-store";

/** Lists a store's images, so that the next store can start from the most similar one. */
const contentsLabel = "drover.images";

/** Written last. A store without it was interrupted. */
const marker = ".complete";

/** What a container needs to run its own dockerd. */
const machineFlags = [
  "--cap-add=SYS_ADMIN",
  "--cap-add=NET_ADMIN",
  "--security-opt=seccomp=unconfined",
  "--security-opt=apparmor=unconfined",
];

export interface StoredImage {
  /** Its name on the host. */
  reference: string;
  /** An extra name on the machines. */
  tag?: string | undefined;
}

/** A running build of several images. It resolves to their references by name. */
type Build = Promise<Record<string, string>>;

const docker = (...args: string[]) => exec("docker", args, { timeoutMs: machineTimeout(120_000) });
const tryDocker = (...args: string[]) => tryExec("docker", args, machineTimeout(120_000));
const words = (text = "") => text.split(/\s+/).filter(Boolean);

/** The volume's name for a list of images. */
export function storeName(images: readonly StoredImage[]): string {
  return `drover-images-${digestOf("", [], [JSON.stringify(images)])}`;
}

/** When the volume was created, or undefined if it does not exist. */
export async function storeCreatedAt(volume: string): Promise<string | undefined> {
  return (await tryDocker("volume", "inspect", "-f", "{{.CreatedAt}}", volume))?.trim();
}

function inStore(volume: string, machineImage: string, ...command: string[]): string[] {
  return ["run", "--rm", "--network=none", "-v", `${volume}:/store`, "-w", "/store", machineImage, ...command];
}

async function isComplete(volume: string, machineImage: string): Promise<boolean> {
  if ((await storeCreatedAt(volume)) === undefined) return false;
  // A failure of Docker itself must not count as "incomplete", which would delete a store that is in use.
  return words(await docker(...inStore(volume, machineImage, "ls", "-A"))).includes(marker);
}

/** Hard-links the layers of the complete store that shares the most images into a new one. */
async function seedFromSimilar(volume: string, machineImage: string, references: readonly string[]): Promise<void> {
  const format = `{{.Name}} {{.Label "${contentsLabel}"}}`;
  const stores = (await docker("volume", "ls", "--filter", `label=${storeLabel}`, "--format", format))
    .split("\n")
    .map(words)
    .map(([name = "", ...images]) => ({ name, shared: images.filter((image) => references.includes(image)).length }))
    .filter(({ name, shared }) => name !== volume && shared > 0)
    .sort((a, b) => b.shared - a.shared);
  const mountpoint = (await docker("volume", "inspect", "-f", "{{.Mountpoint}}", volume)).trim();
  const volumes = mountpoint.split("/").slice(0, -2).join("/");
  const script = `test -f "/volumes/$1/_data/${marker}" || exit 1\n${seedScript}`;
  for (const { name } of stores) {
    if ((await storeCreatedAt(name)) === undefined) continue;
    // Hard links need both volumes in one mount. The second mount keeps the source from being removed meanwhile.
    const mounts = ["-v", `${volumes}:/volumes`, "-v", `${name}:/source:ro`];
    const run = ["run", "--rm", "--network=none", ...mounts, machineImage, "sh", "-c", script, "seed", name, volume];
    if ((await tryDocker(...run)) !== undefined) return;
    await docker(...inStore(volume, machineImage, "find", ".", "-mindepth", "1", "-delete"));
  }
}

async function startDaemon(container: string, volume: string, machineImage: string): Promise<void> {
  await docker(
    ...["run", "-d", "--name", container, "--stop-signal=SIGTERM", "--network=none", ...machineFlags],
    ...["-v", `${volume}:/var/lib/docker`, "--tmpfs", "/run:exec", machineImage],
    ...["dockerd", "--iptables=false", "--bridge=none", "--ip-masq=false"],
  );
  const answers = () => tryDocker("exec", container, "docker", "version");
  const seconds = machineTimeout(daemonTimeoutSeconds);
  if (await poll(answers, { timeoutMs: seconds * 1000, intervalMs: 200 })) return;
  const log = await tryExec("sh", ["-c", `docker logs --tail 10 ${container} 2>&1`]);
  throw new Error(`the dockerd that fills the image store did not start within ${seconds} s:\n${log}`);
}

async function load(container: string, references: readonly string[]): Promise<void> {
  if (references.length === 0) return;
  const command = `docker save ${references.map(shellWord).join(" ")} | docker exec -i ${container} docker load -q`;
  await exec("bash", ["-o", "pipefail", "-c", command], { timeoutMs: machineTimeout(600_000) });
}

/** Loads the missing images into the container's engine, and removes all others. */
async function synchronize(container: string, images: readonly StoredImage[], builds: readonly Build[]): Promise<void> {
  const inner = (...args: string[]) => docker("exec", container, "docker", ...args);
  const list = ["image", "ls", "--format", "{{.Repository}}:{{.Tag}}"];
  const present = words(await inner(...list));
  const missing = new Set(images.map(({ reference }) => reference).filter((each) => !present.includes(each)));
  const loadMissing = (references: string[]) =>
    load(
      container,
      references.filter((each) => missing.delete(each)),
    );
  await Promise.all(builds.map(async (build) => loadMissing(Object.values(await build))));
  await loadMissing([...missing]);
  for (const { reference, tag } of images) if (tag) await inner("tag", reference, tag);
  const outdated = present.filter((name) => !images.some(({ reference, tag }) => name === reference || name === tag));
  if (outdated.length > 0) await inner("image", "rm", ...outdated);
}

/**
 * Creates the store for these images unless it exists. Only images that no other store has are copied.
 * @param builds the images of each are copied as soon as it ends
 */
export function ensureStore(
  machineImage: string,
  images: readonly StoredImage[],
  note: (text: string) => void,
  builds: readonly Build[] = [],
): Promise<void> {
  const volume = storeName(images);
  const filler = `${volume}-filler`;
  const references = images.map(({ reference }) => reference);
  return exclusively(volume, note, async () => {
    if (await isComplete(volume, machineImage)) return;
    note("filling the image store that machines start with");
    // The lock is held, so these can only be left over from an interrupted run.
    await tryDocker("rm", "-f", filler);
    await docker("volume", "rm", "-f", volume);
    await docker(
      "volume",
      "create",
      "--label",
      storeLabel,
      "--label",
      `${contentsLabel}=${references.join(" ")}`,
      volume,
    );
    try {
      await seedFromSimilar(volume, machineImage, references);
      await startDaemon(filler, volume, machineImage);
      await synchronize(filler, images, builds);
      await docker("stop", "-t", "30", filler);
      await docker(...inStore(volume, machineImage, "touch", marker));
    } catch (error) {
      await tryDocker("rm", "-f", filler);
      await tryDocker("volume", "rm", volume);
      throw error;
    }
    await docker("rm", "-f", filler);
  });
}
