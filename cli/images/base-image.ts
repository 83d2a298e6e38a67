import { existsSync, statSync } from "node:fs";
import { mkdir, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { exec, tryExec } from "../host/exec";
import { exclusively } from "../host/mutex";
import { installPackages } from "../host/packages";
import { cacheDir } from "../host/paths";
import { execAsRoot } from "../host/root";
import { patchDate } from "../host/versions";

/** The base of every Dockerfile in images/, services/ and apps/. */
export const baseImage = "debian:bookworm-slim";

/** The official slim image omits these too. */
const excluded = ["/usr/share/doc/*", "/usr/share/info/*", "/usr/share/man/*", "/usr/share/locale/*"];

/** Records a refresh for this patch date: the newest official image may be older than the date. */
const refreshed = join(cacheDir, `base-image-${patchDate}`);

/** Creates the base image's archive from Debian's packages, for hosts that cannot reach a registry. */
async function bootstrap(archive: string, note: (text: string) => void): Promise<void> {
  if ((await tryExec("mmdebstrap", ["--version"])) === undefined) {
    note("installing mmdebstrap");
    await installPackages("mmdebstrap", ["mmdebstrap"], "with recommended");
  }
  note(`creating ${baseImage} with mmdebstrap`);
  const partial = `${archive}.half.tar`;
  const excludes = excluded.map((path) => `--dpkgopt=path-exclude=${path}`);
  const licences = "--dpkgopt=path-include=/usr/share/doc/*/copyright";
  const args = [
    ...["--variant=minbase", "--include=ca-certificates", ...excludes, licences],
    // As in the official image: no translated descriptions, and no fsync after each file.
    ...['--aptopt=Acquire::Languages "none"', "--dpkgopt=force-unsafe-io"],
    ...["bookworm", partial],
  ];
  await execAsRoot("mmdebstrap", args, { timeoutMs: 10 * 60_000 });
  await rename(partial, archive);
}

/** Whether the host has a base image that satisfies the patch date. */
export async function hasBaseImage(): Promise<boolean> {
  const created = await tryExec("docker", ["image", "inspect", "--format", "{{.Created}}", baseImage], 60_000);
  return created !== undefined && (created >= patchDate || existsSync(refreshed));
}

/** Pulls the base image, or bootstraps it. A new base image also invalidates the cached layers with older packages. */
export function ensureBaseImage(note: (text: string) => void): Promise<void> {
  return exclusively(
    baseImage,
    () => {},
    async () => {
      if (await hasBaseImage()) return;
      await mkdir(cacheDir, { recursive: true });
      const archive = join(cacheDir, "bookworm-slim-with-licences.tar");
      const isCached = existsSync(archive) && statSync(archive).mtime >= new Date(patchDate);
      if (!isCached) note(`pulling ${baseImage}`);
      if (isCached || (await tryExec("docker", ["pull", "-q", baseImage], 10 * 60_000)) === undefined) {
        if (!isCached) await bootstrap(archive, note);
        await exec("docker", ["import", "--change", 'CMD ["bash"]', archive, baseImage], { timeoutMs: 120_000 });
      }
      await writeFile(refreshed, "");
    },
  );
}
