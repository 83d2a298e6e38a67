import { existsSync, readFileSync, readlinkSync } from "node:fs";
import { cp, mkdir, mkdtemp, rename, rm, symlink } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { shellWord } from "@drover/lib/ssh/shell";
import { buildPulumi } from "../../offline/go";
import { writeAtomically } from "../compile/stamp";
import { ChecksumError, download } from "../host/download";
import { exec, tryExec } from "../host/exec";
import { exclusively } from "../host/mutex";
import { binDir, cacheDir, packageRoot, root, shellDir } from "../host/paths";
import { pulumiSha256, pulumiVersion } from "../host/versions";
import { buildHost } from "./build-host";
import { pulumiLauncher } from "./pulumi-launcher";
import type { SetUpStep } from "./step";

const cached = join(cacheDir, `pulumi-${pulumiVersion}`);
const programs = ["pulumi", "pulumi-language-nodejs"];
const versionFile = join(binDir, ".pulumi-version");

/** Runs a module of the SDK that the working directory resolves. Newer SDKs no longer include such launchers. */
function sdkLauncher(module: string, shortcut = ""): string {
  const run = `exec node -e 'require("@pulumi/pulumi/cmd/${module}")' -- ${module} "$@"`;
  // A policy pack runs in its own folder, from which the project cannot always be found.
  return `#!/bin/sh\nexport DROVER_PROJECT_DIR=${shellWord(root)}\n${shortcut}${run}\n`;
}

/** Drover's own policy pack has a quicker start. */
const ownPack = `[ ! . -ef ${shellWord(join(packageRoot, "policy"))} ] || exec node --no-opt --single-threaded-gc main.cjs "$@"\n`;

/** The scripts that set-up writes, by path. */
function scripts(): [string, string][] {
  return [
    [join(binDir, "pulumi-resource-pulumi-nodejs"), sdkLauncher("dynamic-provider")],
    [join(binDir, "pulumi-analyzer-policy"), sdkLauncher("run-policy-pack", ownPack)],
    [join(shellDir, "pulumi"), pulumiLauncher(join(binDir, "pulumi"))],
  ];
}

const hasContent = (file: string, text: string) => existsSync(file) && readFileSync(file, "utf8") === text;
const hasPrograms = (folder: string) => programs.every((name) => existsSync(join(folder, name)));
const isInstalled = () => hasPrograms(binDir) && hasContent(versionFile, pulumiVersion);

/** The folder of the user's own installation, if it has the same version. */
async function folderOnPath(): Promise<string | undefined> {
  const folder = (process.env.PATH ?? "").split(delimiter).find((dir) => dir !== binDir && hasPrograms(dir));
  const version = folder && (await tryExec(join(folder, "pulumi"), ["version"], 5_000));
  return version?.trim().replace(/^v/, "").split("-")[0] === pulumiVersion ? folder : undefined;
}

/** Downloads and unpacks the official release. @returns false if it is unavailable or fails verification */
async function unpackRelease(folder: string, note: (text: string) => void): Promise<boolean> {
  const platform = `${process.platform}-${process.arch}`;
  const sha256 = pulumiSha256[platform];
  if (!sha256) return false;
  const archive = `${cached}.tar.gz`;
  const url = `https://get.pulumi.com/releases/sdk/pulumi-v${pulumiVersion}-${platform}.tar.gz`;
  note(`downloading Pulumi ${pulumiVersion}`);
  try {
    if (!(await download({ url, sha256 }, archive, note))) return false;
  } catch (error) {
    if (!(error instanceof ChecksumError)) throw error;
    note(`warning: ${error.message}`);
    return false;
  }
  await exec("tar", ["-xzf", archive, "-C", folder, "--strip-components=1"], { timeoutMs: 180_000 });
  await rm(archive);
  return true;
}

async function fillCache(note: (text: string) => void): Promise<void> {
  if (hasPrograms(cached)) return;
  await mkdir(cacheDir, { recursive: true });
  const folder = await mkdtemp(`${cached}-`);
  try {
    if (!(await unpackRelease(folder, note))) await buildPulumi(buildHost(note), pulumiVersion, folder);
    await rm(cached, { recursive: true, force: true });
    await rename(folder, cached);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function installPrograms(note: (text: string) => void): Promise<void> {
  await rm(binDir, { recursive: true, force: true });
  await mkdir(binDir, { recursive: true });
  const own = await folderOnPath();
  if (!own) await exclusively(cached, note, () => fillCache(note));
  for (const name of programs) {
    // Copies survive the deletion of the cache.
    await (own ? symlink(join(own, name), join(binDir, name)) : cp(join(cached, name), join(binDir, name)));
  }
  writeAtomically(versionFile, pulumiVersion);
}

const [command, commandLink] = [join(packageRoot, "drover"), join(binDir, "drover")];

/** `drover`, the Pulumi CLI, its Node.js language host and the SDK's launchers, in one folder that goes first on PATH. */
export const pulumiToolchain: SetUpStep = {
  name: "Pulumi toolchain",
  limitMinutes: 20,
  async check() {
    if (!isInstalled() || !existsSync(commandLink) || readlinkSync(commandLink) !== command) return false;
    return scripts().every(([file, text]) => hasContent(file, text));
  },
  async apply(note) {
    if (!isInstalled()) await installPrograms(note);
    await rm(commandLink, { force: true });
    await symlink(command, commandLink);
    for (const [file, text] of scripts()) writeAtomically(file, text, 0o755);
  },
};
