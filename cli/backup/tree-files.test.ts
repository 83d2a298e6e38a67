import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { treeFile } from "./folder";
import { readSavedTrees, writeNodes } from "./tree-files";
import { trees } from "./zookeeper-trees";

/** A backup with one node, which holds a format version. */
async function backupWith(path: string, formatVersion: number): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "drover-backup-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [tree, root] of Object.entries(trees)) {
    const nodes = path.startsWith(root) ? [{ path, data: btoa(JSON.stringify({ formatVersion })) }] : [];
    await writeNodes(join(folder, treeFile(tree)), nodes);
  }
  return folder;
}

it.each([
  ["Marathon", "/marathon/state"],
  ["Chronos", "/chronos/state/state"],
])("a backup is rejected only when its %s data has a newer format", async (service, path) => {
  const saved = await readSavedTrees(await backupWith(path, 1), undefined);
  expect(saved.flatMap(({ nodes }) => nodes)).toMatchObject([{ path }]);
  await expect(readSavedTrees(await backupWith(path, 1000), undefined)).rejects.toThrow(
    new RegExp(`^cannot restore .*${service}'s data .* format version 1000`),
  );
});
