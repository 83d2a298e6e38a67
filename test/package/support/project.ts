import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { exec } from "../../../cli/host/exec";
import { packageRoot } from "../../../cli/host/paths";

const timeoutMs = 15 * 60_000;

/** Variables that would point a project at this checkout's state. */
const inherited =
  /^(PULUMI_|npm_(config_local_prefix|package_|lifecycle_)|DROVER_(STATE_DIR|PROJECT_DIR|ENV)$|NODE_PATH$)/;

/** A user's folder outside the checkout. Its commands see none of the checkout's tools or state. */
export class UserProject {
  readonly folder: string = realpathSync(mkdtempSync(join(tmpdir(), "drover-package-")));
  /** Added to the environment of every command. */
  readonly env: Record<string, string> = {
    PATH: (process.env.PATH ?? "")
      .split(delimiter)
      .filter((folder) => !folder.startsWith(packageRoot))
      .join(delimiter),
  };

  path(...parts: string[]): string {
    return join(this.folder, ...parts);
  }

  read(file: string): string {
    return readFileSync(this.path(file), "utf8");
  }

  write(file: string, text: string, mode?: number): void {
    mkdirSync(dirname(this.path(file)), { recursive: true });
    writeFileSync(this.path(file), text, { mode });
  }

  /** @returns standard output @throws ExecError when the command fails */
  run(command: string, args: readonly string[], subfolder = ""): Promise<string> {
    const unset = Object.keys(process.env).flatMap((name) => (inherited.test(name) ? ["-u", name] : []));
    const variables = Object.entries(this.env).map(([name, value]) => `${name}=${value}`);
    return exec("env", [...unset, ...variables, command, ...args], { cwd: this.path(subfolder), timeoutMs });
  }

  /** `npm install`. Without a package.json, npm would look for one in the parent folders. */
  async install(...args: string[]): Promise<void> {
    await this.run("npm", ["install", "--prefix", this.folder, "--prefer-offline", "--no-audit", "--no-fund", ...args]);
  }

  /** Runs the installed command. `--no` keeps npx from downloading an unrelated package of that name. */
  drover(...args: string[]): Promise<string> {
    return this.run("npx", ["--no", "--", "drover", ...args]);
  }

  /** Plain Pulumi, in a shell that `drover env` has prepared. */
  pulumi(...args: string[]): Promise<string> {
    const script = 'eval "$(npx --no drover env)" && exec pulumi --non-interactive "$@" 2>&1';
    return this.run("sh", ["-c", script, "sh", ...args]);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Runs `npm pack` in the checkout. @returns the tarball's path */
export async function pack(destination: string): Promise<string> {
  const args = ["pack", "--silent", "--pack-destination", destination];
  return join(destination, (await exec("npm", args, { cwd: packageRoot, timeoutMs })).trim());
}
