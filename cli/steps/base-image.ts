import { existsSync } from "node:fs";
import { mkdir, rename } from "node:fs/promises";
import { join } from "node:path";
import { exec, tryExec } from "../host/exec";
import { installPackages } from "../host/packages";
import { cacheDir } from "../host/paths";
import { execAsRoot } from "../host/root";
import type { Step } from "./step";

/** What every Dockerfile in images/ and apps/ starts from. */
export const baseImage = "debian:bookworm-slim";

/** Files that an image has no use for; the list is the one that the official slim image leaves out. */
const leftOut = ["/usr/share/doc/*", "/usr/share/info/*", "/usr/share/man/*", "/usr/share/locale/*"];

/** Makes the base image from Debian's packages, kept as an archive in the cache. */
async function bootstrap(archive: string, note: (text: string) => void): Promise<void> {
  if ((await tryExec("mmdebstrap", ["--version"])) === undefined) {
    note("installing mmdebstrap");
    await installPackages("mmdebstrap", ["mmdebstrap"], "with recommended");
  }
  note("making it with mmdebstrap");
  await mkdir(cacheDir, { recursive: true });
  const half = `${archive}.half.tar`;
  const excludes = leftOut.map((path) => `--dpkgopt=path-exclude=${path}`);
  const licences = "--dpkgopt=path-include=/usr/share/doc/*/copyright";
  const args = [
    ...["--variant=minbase", "--include=ca-certificates", ...excludes, licences],
    // As in the official image: no translations of descriptions, and no wait for the disk after each file.
    ...['--aptopt=Acquire::Languages "none"', "--dpkgopt=force-unsafe-io"],
    ...["bookworm", half],
  ];
  await execAsRoot("mmdebstrap", args, { limitMs: 10 * 60_000 });
  await rename(half, archive);
}

/** `debian:bookworm-slim`: pulled where a registry can be reached, else made from packages under that very tag. */
export const baseImageStep: Step = {
  name: "base image",
  limitMinutes: 12,
  async check() {
    return (await tryExec("docker", ["image", "inspect", "--format", "{{.Id}}", baseImage])) !== undefined;
  },
  async apply(note) {
    const archive = join(cacheDir, "bookworm-slim-with-licences.tar");
    if (!existsSync(archive)) {
      note(`pulling ${baseImage}`);
      if ((await tryExec("docker", ["pull", "-q", baseImage], 10 * 60_000)) !== undefined) return;
      await bootstrap(archive, note);
    }
    await exec("docker", ["import", "--change", 'CMD ["bash"]', archive, baseImage], { limitMs: 120_000 });
  },
};
