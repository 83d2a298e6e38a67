import { execFile } from "node:child_process";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

/**
 * Installs an npm client separately from the project's dependencies.
 * @param source a folder with package.json, its lock file and a test program
 * @returns the program's working directory
 */
export async function installNpmClient(source: string, name: string): Promise<string> {
  const cwd = join(__dirname, "../../.drover/clients", name);
  await cp(source, cwd, { recursive: true });
  await promisify(execFile)("npm", ["ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"], { cwd });
  return cwd;
}
