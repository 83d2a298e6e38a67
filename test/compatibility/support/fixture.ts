import { readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import { cacheDir, root } from "../../../cli/host/paths";

/** A path in the recorded fixture of a release. */
export function fixturePath(commit: string, ...parts: string[]): string {
  return join(__dirname, "..", "fixtures", commit, ...parts);
}

/** The text of a recorded file; one that ends in `.br` is decompressed. */
export function fixtureText(commit: string, file: string): string {
  const content = readFileSync(fixturePath(commit, file));
  return (file.endsWith(".br") ? brotliDecompressSync(content) : content).toString("utf8");
}

export function fixtureJson<T>(commit: string, file: string): T {
  return JSON.parse(fixtureText(commit, file)) as T;
}

/** Serializes Pulumi state without the paths of the computer that recorded it. */
export function portableJson(value: unknown, checkoutFolder: string): string {
  const json = JSON.stringify(value, (key, item) =>
    ["sourcePosition", "stackTrace"].includes(key) ? undefined : item,
  );
  return json.replaceAll(checkoutFolder, "/checkout");
}

/** Writes one file of a release's fixture. */
export async function save(commit: string, file: string, content: unknown): Promise<void> {
  const text = typeof content === "string" ? content : `${JSON.stringify(content, null, 2)}\n`;
  const local = [root, cacheDir, join(tmpdir(), "drover-")].find((folder) => text.includes(folder));
  if (local) throw new Error(`cannot record ${file}: it contains the path ${local} of the host`);
  const path = fixturePath(commit, file);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, file.endsWith(".br") ? brotliCompressSync(text) : text);
}
