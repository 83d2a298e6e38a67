import { existsSync, statSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { bootstrapDebian } from "../../offline/debian";
import { imagePlatform } from "../../operations/docker/host-engine";
import { exec, tryExec } from "../host/exec";
import { exclusively } from "../host/mutex";
import { cacheDir } from "../host/paths";
import { buildHost } from "../steps/build-host";
import { buildFolder, withBuildContext } from "./build-folder";
import { patchLevel } from "./patch-level";

type Note = (text: string) => void;

/** The base of Drover's images. */
export const baseImage = "debian:trixie-slim";

/** Debian 12 is still needed for Mesos's programs, which must run on Debian 12 machines too, and for PostgreSQL 15. */
export const baseImages = [baseImage, "debian:bookworm-slim"] as const;

/** The base images that a Dockerfile uses. */
export function baseImagesOf(dockerfile: string): string[] {
  const used = [...dockerfile.matchAll(/^\s*FROM\s+(?:--\S+\s+)*(\S+)/gim)].map(([, image]) => image);
  return baseImages.filter((image) => used.includes(image));
}

/** Whether the host has the image for x86-64, and it was created at the patch level or later. */
export async function isCurrent(image: string, level = patchLevel()): Promise<boolean> {
  const found = await tryExec(
    "docker",
    ["image", "inspect", "--format", "{{.Created}} {{.Architecture}}", image],
    60_000,
  );
  const [created = "", architecture] = found?.trim().split(" ") ?? [];
  return architecture === "amd64" && new Date(created) >= new Date(level);
}

/** Adds a layer with Debian's current packages. The image gets a new id, so no cached layer on top of it is reused. */
export async function upgradePackages(image: string): Promise<void> {
  // The time keeps Docker from reusing an earlier upgrade. Without --error-on, an unreachable archive is only a warning.
  const dockerfile = `FROM ${image}
RUN : ${new Date().toISOString()} && apt-get update -qq --error-on=any \\
 && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -y -qq --no-install-recommends \\
 && apt-get clean && rm -rf /var/lib/apt/lists/*
`;
  await withBuildContext(async (context) => {
    await writeFile(join(context, "Dockerfile"), dockerfile);
    await buildFolder(context, image, { timeoutMs: machineTimeout(10 * 60_000) });
  });
}

async function refresh(image: string, note: Note): Promise<void> {
  const variant = image.slice("debian:".length);
  const archive = join(cacheDir, `${variant}-with-licences.tar`);
  if (!existsSync(archive) || statSync(archive).mtime < new Date(patchLevel())) {
    note(`pulling ${image}`);
    const pull = exec("docker", ["pull", "-q", "--platform", imagePlatform, image], { timeoutMs: 10 * 60_000 });
    const failure = await pull.then(
      () => undefined,
      (error: Error) => error,
    );
    if (!failure) {
      if (await isCurrent(image)) return;
      // The official image is rebuilt only every few weeks.
      note(`upgrading the packages of ${image}`);
      return upgradePackages(image);
    }
    if (process.platform !== "linux" || process.arch !== "x64") {
      throw new Error(`cannot pull ${image}, and only an x86-64 Linux host can create it instead. ${failure.message}`);
    }
    await mkdir(cacheDir, { recursive: true });
    await bootstrapDebian(buildHost(note), variant.replace("-slim", ""), archive);
  }
  await importBaseImage(archive, image);
}

/** Creates a base image from a root file system. It goes through standard input, because Docker from snap cannot read the cache. */
export async function importBaseImage(archive: string, image: string): Promise<void> {
  const script = `docker import --platform ${imagePlatform} --change 'CMD ["bash"]' - "$1" <"$2"`;
  await exec("sh", ["-c", script, "sh", image, archive], { timeoutMs: 300_000 });
}

/** Brings base images to the patch level: pulls them, or bootstraps them if there is no registry. */
export async function ensureBaseImage(note: Note, images: readonly string[] = baseImages): Promise<void> {
  const ensure = async (image: string) => {
    if (!(await isCurrent(image))) await refresh(image, note);
  };
  const silently = () => {};
  await Promise.all(images.map((image) => exclusively(image, silently, () => ensure(image))));
}
