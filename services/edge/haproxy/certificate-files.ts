import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";

/** HAProxy's `crt-list` file: one certificate file per line. */
const LIST = "list";

/** Certificates by file name, without `.pem`. */
export type Certificates = ReadonlyMap<string, string>;

/** The directory of certificates that HAProxy reads at start and reload. Only its owner can read it. */
export class CertificateFiles {
  private readonly dir: string;

  /** @param routesDir the edge's EDGE_ROUTES_DIR */
  constructor(routesDir: string) {
    this.dir = join(routesDir, "certificates");
  }

  get list(): string {
    return join(this.dir, LIST);
  }

  path(name: string): string {
    return join(this.dir, `${name}.pem`);
  }

  async read(): Promise<Certificates> {
    const files = await readdir(this.dir).catch(() => []);
    const names = files.filter((file) => file.endsWith(".pem")).map((file) => file.slice(0, -".pem".length));
    return new Map(
      await Promise.all(names.map(async (name) => [name, await readFile(this.path(name), "utf8")] as const)),
    );
  }

  /**
   * Replaces the directory's contents with these certificates. The first is the default: `!*` excludes it from SNI
   * matching, so it is served only when no other certificate matches.
   */
  async write(certificates: Certificates): Promise<void> {
    await mkdir(this.dir, { recursive: true, mode: 0o700 });
    for (const [name, pem] of certificates) await this.replace(this.path(name), pem);
    const [first = "", ...others] = [...certificates.keys()].map((name) => this.path(name));
    await this.replace(this.list, [`${first} !*`, ...others, ""].join("\n"));
    const kept = new Set([LIST, ...[...certificates.keys()].map((name) => `${name}.pem`)]);
    for (const name of await readdir(this.dir)) if (!kept.has(name)) await rm(join(this.dir, name));
  }

  /** Replaces a file atomically, unless it is unchanged. */
  private async replace(path: string, text: string): Promise<void> {
    if ((await readFile(path, "utf8").catch(() => undefined)) === text) return;
    const next = join(this.dir, "next");
    await writeFile(next, text, { mode: 0o600 });
    await rename(next, path);
  }
}
