import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { exec, tryExec } from "../cli/host/exec";
import { root } from "../cli/host/paths";
import { baseImages } from "../cli/images/base-image";
import { catalogue } from "../cli/images/catalogue";
import { storeLabel } from "../cli/images/store";
import { say } from "../cli/terminal/progress";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";

/** Targets in seconds, for a fresh checkout with cold caches on 2 cores. */
const limits = { ready: 9 * 60, toolchain: 7 * 60 };

/** A progress line: seconds since the process started, then the message. */
const progressLine = /^\[\s*([\d.]+)s\] (.*)$/;

/** Removes the images and image stores that set-up built. Fails while a cluster uses them. */
export async function forgetImages(): Promise<void> {
  const listed = await exec("docker", ["image", "ls", "--format", "{{.Repository}}:{{.Tag}}"], { timeoutMs: 30_000 });
  const tags = [...baseImages, ...catalogue.map(({ tag }) => tag)];
  const ours = listed.split("\n").filter((ref) => ref.startsWith("drover/") || tags.includes(ref));
  if (ours.length > 0) await exec("docker", ["image", "rm", "-f", ...ours], { timeoutMs: 300_000 });
  await exec("docker", ["image", "prune", "-f"], { timeoutMs: 300_000 });
  const stores = await exec("docker", ["volume", "ls", "-q", "--filter", `label=${storeLabel}`], { timeoutMs: 30_000 });
  for (const volume of stores.split("\n").filter(Boolean)) {
    await exec("docker", ["volume", "rm", volume], { timeoutMs: 60_000 });
  }
}

/**
 * Measures `drover up` in a fresh checkout with cold caches.
 * Deletes Drover's cached images, and points the npm, Go and toolchain caches at empty folders.
 */
export async function coldStart(): Promise<number> {
  if (await tryExec("docker", ["network", "inspect", "drover-local-network"])) {
    throw new Error("local is running, but this benchmark creates and deletes it: run `drover down` first");
  }
  const folder = mkdtempSync(join(tmpdir(), "drover-cold-"));
  const clone = join(folder, "clone");
  const env = {
    DROVER_CACHE_DIR: join(folder, "cache"),
    npm_config_cache: join(folder, "npm"),
    GOMODCACHE: join(folder, "go-modules"),
    GOCACHE: join(folder, "go-build"),
    GOFLAGS: "-modcacherw",
  };
  try {
    await exec("git", ["clone", "--quiet", root, clone], { timeoutMs: 60_000 });
    await forgetImages();
    const ended: Record<string, number> = {};
    const onLine = (line: string) => {
      const [, at, what = ""] = progressLine.exec(line) ?? [];
      const step = /^(.*): ready$/.exec(what)?.[1];
      if (step) ended[step] = Number(at);
      if (at && !what.includes(": still ")) say(what);
    };
    const started = performance.now();
    await exec("npm", ["run", "--silent", "up"], { cwd: clone, env, timeoutMs: 2 * limits.ready * 1000, onLine });
    const ready = (performance.now() - started) / 1000;
    const between = (from: string, to: string) => (ended[to] ?? Number.NaN) - (ended[from] ?? Number.NaN);
    const row = (what: string, seconds: number, limit?: number): Measured => ({
      what,
      unit: "s",
      drover: seconds,
      limit,
    });
    const rows = [
      row("node modules", ended["node modules"] ?? Number.NaN),
      row("Pulumi toolchain", between("state folder", "Pulumi toolchain"), limits.toolchain),
      row("images, with their base images", between("Pulumi plugins", "images")),
      row("drover up, total", ready, limits.ready),
    ];
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  } finally {
    await tryExec("npm", ["run", "--silent", "--prefix", clone, "down", "--", "--yes"], 120_000);
    rmSync(folder, { recursive: true, force: true });
  }
}
