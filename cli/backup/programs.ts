import { mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { exec, tryExec } from "../host/exec";
import { cacheDir } from "../host/paths";
import type { SetUpStep } from "../steps/step";

const folder = join(cacheDir, "backup-programs");
const timeoutMs = 5 * 60_000;

/** Unpacks a program from the host's own package sources. That needs no root, and installs nothing on the host. */
async function unpack(name: string): Promise<void> {
  if ((await tryExec("apt-get", ["--version"])) === undefined) {
    throw new Error("it is missing, and this host has no apt-get. Install it, then run the command again.");
  }
  await mkdir(folder, { recursive: true });
  const cwd = await mkdtemp(join(folder, "download-"));
  const aptGet = (...args: string[]) => exec("apt-get", ["-q", ...args], { cwd, timeoutMs });
  try {
    await aptGet("download", name).catch(async () => {
      // The host's package lists are missing or outdated, and only root may update them.
      await mkdir(join(cwd, "lists", "partial"), { recursive: true });
      const ownLists = ["-o", `Dir::State::Lists=${join(cwd, "lists")}`, "-o", `Dir::Cache=${cwd}`];
      await aptGet(...ownLists, "update");
      await aptGet(...ownLists, "download", name);
    });
    const [file = ""] = (await readdir(cwd)).filter((each) => each.endsWith(".deb"));
    await exec("dpkg-deb", ["--extract", file, "files"], { cwd, timeoutMs });
    await rename(join(cwd, "files", "usr", "bin", name), join(folder, name));
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

/** Provides a program to this process. The host's own copy comes first. */
function programStep(name: string): SetUpStep {
  return {
    name,
    limitMinutes: 8,
    async check() {
      const path = process.env.PATH ?? "";
      if (!path.split(delimiter).includes(folder)) process.env.PATH = `${path}${delimiter}${folder}`;
      return (await tryExec(name, ["version"])) !== undefined;
    },
    async apply(note) {
      note(`downloading a copy to ${folder}`);
      await unpack(name);
    },
  };
}

/** Only the commands that open a repository need restic. */
export const resticStep = programStep("restic");

/** Only copying volumes between slaves and S3 or Azure needs rclone. */
export const rcloneStep = programStep("rclone");
