import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, relative } from "node:path";

/** These folders differ between hosts, so they are never part of a build context. */
const skipped = new Set(["node_modules", ".git", ".drover"]);

/** Every file below a folder (or the file itself), sorted, so that digests do not depend on the file system. */
export function filesBelow(path: string): string[] {
  if (statSync(path).isFile()) return [path];
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => !skipped.has(entry.name))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const full = join(path, entry.name);
      return entry.isDirectory() ? filesBelow(full) : [full];
    });
}

/** A 12-digit digest of the files' relative paths, executable bits and contents, and of further values. */
export function digestOf(base: string, paths: readonly string[], texts: readonly (string | Buffer)[] = []): string {
  const hash = createHash("sha256");
  for (const path of paths) {
    hash.update(`${relative(base, path)}\0${statSync(path).mode & 0o100 ? "x" : "-"}\0`);
    hash.update(readFileSync(path));
  }
  for (const text of texts) hash.update("\0").update(text);
  return hash.digest("hex").slice(0, 12);
}
