import { existsSync, statSync } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bootstrapDebian } from "../../offline/debian";
import { exec, tryExec } from "../host/exec";
import { exclusively } from "../host/mutex";
import { cacheDir } from "../host/paths";
import { buildHost } from "../steps/build-host";
import { buildFolder } from "./build-folder";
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

/** Whether the host has the image, and it was created at the patch level or later. */
export async function isCurrent(image: string, level = patchLevel()): Promise<boolean> {
  const created = await tryExec("docker", ["image", "inspect", "--format", "{{.Created}}", image], 60_000);
  return created !== undefined && new Date(created.trim()) >= new Date(level);
}

/** Adds a layer with Debian's current packages. The image gets a new id, so no cached layer on top of it is reused. */
export async function upgradePackages(image: string): Promise<void> {
  const context = await mkdtemp(join(tmpdir(), "drover-base-"));
  // The time keeps Docker from reusing an earlier upgrade. Without --error-on, an unreachable archive is only a warning.
  const dockerfile = `FROM ${image}
RUN : ${new Date().toISOString()} && apt-get update -qq --error-on=any \\
 && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -y -qq --no-install-recommends \\
 && apt-get clean && rm -rf /var/lib/apt/lists/*
`;
  try {
    await writeFile(join(context, "Dockerfile"), dockerfile);
    await buildFolder(context, image, { timeoutMs: 10 * 60_000 });
  } finally {
    await rm(context, { recursive: true });
  }
}

async function refresh(image: string, note: Note): Promise<void> {
  const variant = image.slice("debian:".length);
  const archive = join(cacheDir, `${variant}-with-licences.tar`);
  if (!existsSync(archive) || statSync(archive).mtime < new Date(patchLevel())) {
    note(`pulling ${image}`);
    if ((await tryExec("docker", ["pull", "-q", image], 10 * 60_000)) !== undefined) {
      if (await isCurrent(image)) return;
      // The official image is rebuilt only every few weeks.
      note(`upgrading the packages of ${image}`);
      return upgradePackages(image);
    }
    await mkdir(cacheDir, { recursive: true });
    await bootstrapDebian(buildHost(note), variant.replace("-slim", ""), archive);
  }
  await exec("docker", ["import", "--change", 'CMD ["bash"]', archive, image], { timeoutMs: 300_000 });
}

/** Brings base images to the patch level: pulls them, or bootstraps them if there is no registry. */
export async function ensureBaseImage(note: Note, images: readonly string[] = baseImages): Promise<void> {
  const ensure = async (image: string) => {
    if (!(await isCurrent(image))) await refresh(image, note);
  };
  const silently = () => {};
  await Promise.all(images.map((image) => exclusively(image, silently, () => ensure(image))));
}
