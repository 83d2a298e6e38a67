import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { cacheDir } from "../../cli/host/paths";

/**
 * Installs a program that only tests need into the cache, unless it is there.
 * @param name of its folder in the cache
 * @param path of the program in that folder
 * @param installer the command that installs it into a folder
 */
export async function cachedProgram(
  name: string,
  path: string,
  installer: (prefix: string) => string[],
): Promise<string> {
  const folder = join(cacheDir, name);
  const program = join(folder, path);
  if (existsSync(program)) return program;
  await mkdir(cacheDir, { recursive: true });
  const temporary = await mkdtemp(`${folder}-`);
  const prefix = join(temporary, "prefix");
  const [command = "", ...args] = installer(prefix);
  try {
    await promisify(execFile)(command, args, { timeout: 600_000 });
    await rename(prefix, folder);
  } catch (cause) {
    // Another test may have installed it meanwhile.
    if (!existsSync(program))
      throw new Error(`cannot install ${name}. Install ${command}, or put it at ${program}`, { cause });
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
  return program;
}

/** A program from conda-forge whose package has its name. */
export function condaProgram(name: string, version?: string): Promise<string> {
  const [folder, spec] = version ? [`${name}-${version}`, `${name}=${version}`] : [name, name];
  return cachedProgram(folder, join("bin", name), (prefix) => [
    "micromamba",
    "create",
    "-q",
    "-y",
    "-p",
    prefix,
    "-c",
    "conda-forge",
    spec,
  ]);
}
