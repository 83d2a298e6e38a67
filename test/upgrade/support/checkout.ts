import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { exec, tryExec } from "../../../cli/host/exec";
import { cacheDir, root } from "../../../cli/host/paths";

const minuteMs = 60_000;

/** Encrypts the state of test clusters only. It also opens the secret in the recorded environment file. */
export const passphrase = "throwaway passphrase of the upgrade tests";

/** Variables that would point a checkout at the state or the default environment of this one. */
const inherited = /^(PULUMI_|npm_config_(local_)?prefix$|DROVER_(STATE_DIR|ENV)$)/;

/** What `git pull` leaves as it is, in addition to the user's own files. */
const ignoredByGit = ["node_modules", ".drover"];

/** What npm and Drover keep in node_modules besides packages. Every other hidden entry is a tool's cache. */
const installRecords = [".bin", ".package-lock.json", ".drover-lock"];

/** Marks the processes that a checkout starts, and their descendants. Its value is the checkout's folder. */
const checkoutVariable = "DROVER_TEST_CHECKOUT";

/** A folder with one version of Drover and its state, operated through its npm scripts like a user's. */
export class Checkout {
  private readonly userFiles = new Set<string>();
  private isStopped = false;

  private constructor(readonly folder: string) {}

  /**
   * The cached copy of a release, with its dependencies and images. No cluster is created from it, so it stays
   * unchanged.
   */
  static async cached(commit: string): Promise<Checkout> {
    const checkout = new Checkout(join(cacheDir, "releases", commit));
    if (!existsSync(checkout.folder)) {
      const partial = `${checkout.folder}.partial`;
      await rm(partial, { recursive: true, force: true });
      await exportCommit(commit, partial);
      await rename(partial, checkout.folder);
    }
    await checkout.npm("setup", [], { showsProgress: true });
    return checkout;
  }

  /** A release in a new temporary folder, with an empty state. */
  static async temporary(commit: string): Promise<Checkout> {
    const cached = await Checkout.cached(commit);
    const checkout = new Checkout(await mkdtemp(join(tmpdir(), "drover-upgrade-")));
    await exportCommit(commit, checkout.folder);
    await checkout.copyNodeModules(cached.folder);
    await mkdir(checkout.path(".drover"), { mode: 0o700 });
    await writeFile(checkout.path(".drover", "passphrase"), passphrase, { mode: 0o600 });
    return checkout;
  }

  /** A git clone of any commit in a new temporary folder, as a new user has it after `npm ci`. */
  static async fresh(commit: string): Promise<Checkout> {
    const checkout = new Checkout(await mkdtemp(join(tmpdir(), "drover-checkout-")));
    try {
      await checkout.run("git", ["clone", "--quiet", "--shared", "--no-checkout", root, "."]);
      await checkout.run("git", ["checkout", "--quiet", "--detach", commit]);
      await checkout.copyNodeModules(root);
      for (const name of await readdir(checkout.path("node_modules"))) {
        const isCache = name.startsWith(".") && !installRecords.includes(name);
        if (isCache) await rm(checkout.path("node_modules", name), { recursive: true });
      }
      return checkout;
    } catch (error) {
      await rm(checkout.folder, { recursive: true, force: true });
      throw error;
    }
  }

  /** A copy of this working tree in a new temporary folder, with an empty state. */
  static async ofWorkingTree(): Promise<Checkout> {
    const checkout = new Checkout(await mkdtemp(join(tmpdir(), "drover-checkout-")));
    await checkout.pull();
    return checkout;
  }

  path(...parts: string[]): string {
    return join(this.folder, ...parts);
  }

  /** Adds a file of the user's own, which an upgrade keeps. */
  async write(file: string, text: string): Promise<void> {
    await mkdir(dirname(this.path(file)), { recursive: true });
    await writeFile(this.path(file), text);
    this.userFiles.add(file);
  }

  /** Paths of the files that were added with {@link write}. */
  ownFiles(): string[] {
    return [...this.userFiles];
  }

  /** Does what `git pull` does: replaces the code with this working tree's, and keeps the state and the user's files. */
  async pull(): Promise<void> {
    await this.removeCode("");
    const listed = await exec("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
      cwd: root,
      timeoutMs: minuteMs,
    });
    for (const file of listed.split("\0")) {
      if (file === "" || this.userFiles.has(file) || !existsSync(join(root, file))) continue;
      await cp(join(root, file), this.path(file), { verbatimSymlinks: true });
    }
    await this.copyNodeModules(root);
  }

  /** Does what `git checkout` of a release does. */
  async revertTo(commit: string): Promise<void> {
    await this.removeCode("");
    await exportCommit(commit, this.folder);
  }

  /** Saves the `npm ci` that the first command would run. It still runs if the copy does not match the lock file. */
  private async copyNodeModules(from: string): Promise<void> {
    const copy = async (flags: string) => {
      await rm(this.path("node_modules"), { recursive: true, force: true });
      await exec("cp", [flags, join(from, "node_modules"), this.folder], { timeoutMs: 10 * minuteMs });
    };
    // Hard links work only within one file system.
    await copy("-al").catch(() => copy("-a"));
  }

  private async removeCode(directory: string): Promise<void> {
    for (const name of await readdir(this.path(directory))) {
      const file = join(directory, name);
      if (ignoredByGit.includes(file) || this.userFiles.has(file)) continue;
      if (this.ownFiles().some((own) => own.startsWith(`${file}/`))) await this.removeCode(file);
      else await rm(this.path(file), { recursive: true });
    }
  }

  /** `npm run <script> -- <args>`. @returns its standard output @throws ExecError when it fails */
  npm(script: string, args: readonly string[] = [], options: RunOptions = {}): Promise<string> {
    return this.run("npm", ["run", "--silent", script, "--", ...args], options);
  }

  /** The Pulumi CLI, in a shell prepared as the README says. */
  pulumi(...args: string[]): Promise<string> {
    return this.run("sh", ["-c", 'eval "$(npm run -s env)" && exec pulumi --non-interactive "$@"', "sh", ...args]);
  }

  async run(command: string, args: readonly string[], { showsProgress = false }: RunOptions = {}): Promise<string> {
    if (this.isStopped) throw new Error(`${command} was not started, because the checkout is stopped`);
    const unset = Object.keys(process.env).flatMap((name) => (inherited.test(name) ? ["-u", name] : []));
    return exec("env", [...unset, command, ...args], {
      cwd: this.folder,
      env: { [checkoutVariable]: this.folder },
      timeoutMs: 60 * minuteMs,
      onLine: (line) => showsProgress && process.stderr.write(`${basename(this.folder)}: ${line}\n`),
    });
  }

  /** Kills the running commands with all their descendants, and rejects further commands. */
  async stop(): Promise<void> {
    this.isStopped = true;
    // A process may start another before it is killed.
    for (let pids = await this.processes(); pids.length > 0; pids = await this.processes()) {
      await tryExec("sh", ["-c", `kill -KILL ${pids.join(" ")}`]);
    }
  }

  private async processes(): Promise<string[]> {
    const pids: string[] = [];
    for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
      const variables = await readFile(`/proc/${pid}/environ`, "utf8").catch(() => "");
      if (variables.split("\0").includes(`${checkoutVariable}=${this.folder}`)) pids.push(pid);
    }
    return pids;
  }

  /** Removes every cluster that was created from this checkout. */
  removeClusters(): Promise<void> {
    return removeDockerObjects("drover.stack", `drover.clone=${this.path(".drover")}`);
  }

  /** Deletes the folder and the image stores that were created for it. */
  async remove(): Promise<void> {
    const filters = ["label=drover.cache", `label=drover.clone=${this.path(".drover")}`];
    const list = ["volume", "ls", "--quiet", ...filters.flatMap((filter) => ["--filter", filter])];
    const stores = (await exec("docker", list, { timeoutMs: minuteMs })).split("\n").filter(Boolean);
    if (stores.length > 0) await exec("docker", ["volume", "rm", ...stores], { timeoutMs: 5 * minuteMs });
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Removes the objects that have all these labels. It needs no state, so it also works after a failed update. */
export async function removeDockerObjects(...labels: string[]): Promise<void> {
  const docker = (...args: string[]) => exec("docker", args, { timeoutMs: 10 * minuteMs });
  const removeAll = async (kind: string, ...command: string[]) => {
    const list = [kind, "ls", "--quiet", ...(kind === "container" ? ["--all"] : [])];
    const ids = (await docker(...list, ...labels.map((label) => `--filter=label=${label}`)))
      .split("\n")
      .filter(Boolean);
    if (ids.length > 0) await docker(kind, ...command, ...ids);
  };
  // A clean shutdown detaches the loop devices of block volumes.
  await removeAll("container", "stop", "--time", "60");
  await removeAll("container", "rm", "--force", "--volumes");
  await removeAll("volume", "rm");
  await removeAll("network", "rm");
}

interface RunOptions {
  /** Prints the command's output as it arrives. */
  showsProgress?: boolean;
}

async function exportCommit(commit: string, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  const archive = join(folder, "source.tar");
  // By default, the files would be writable by their group, and so would their copies in the release's images.
  const args = ["-c", "tar.umask=022", "archive", "--output", archive, commit];
  await exec("git", args, { cwd: root, timeoutMs: minuteMs }).catch((error: Error) => {
    throw new Error(
      `cannot export release ${commit}: ${error.message}\nIn a shallow clone, run: git fetch --unshallow`,
    );
  });
  await exec("tar", ["-xf", archive, "-C", folder], { timeoutMs: minuteMs });
  await rm(archive);
}
