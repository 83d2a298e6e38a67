import { createReadStream, createWriteStream, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { finished } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import { assertReadable } from "../../operations/zookeeper/saved-formats";
import { secretsFile, treeFile } from "./folder";
import { resealed } from "./secrets";
import { type StoredNode, trees } from "./zookeeper-trees";

/** One ZooKeeper tree of a backup. */
export interface SavedTree {
  path: string;
  nodes: StoredNode[];
}

export async function writeNodes(file: string, nodes: readonly StoredNode[]): Promise<void> {
  const packed = createGzip();
  const output = packed.pipe(createWriteStream(file, { mode: 0o600 }));
  for (const node of nodes) packed.write(`${JSON.stringify(node)}\n`);
  packed.end();
  await finished(output);
}

async function readNodes(file: string): Promise<StoredNode[]> {
  const lines = createInterface({ input: createReadStream(file).pipe(createGunzip()) });
  const nodes: StoredNode[] = [];
  for await (const line of lines) nodes.push(JSON.parse(line) as StoredNode);
  return nodes;
}

/**
 * The trees of a backup, with their secrets sealed for the cluster that has `key`.
 * @throws Error when a newer release has written them
 */
export async function readSavedTrees(folder: string, key: string | undefined): Promise<SavedTree[]> {
  const keyFile = join(folder, secretsFile);
  const savedKey = existsSync(keyFile) ? readFileSync(keyFile, "utf8") : undefined;
  const saved: SavedTree[] = [];
  for (const [tree, path] of Object.entries(trees)) {
    const nodes = await readNodes(join(folder, treeFile(tree)));
    try {
      assertReadable(nodes);
    } catch (error) {
      throw new Error(`cannot restore ${folder}: ${(error as Error).message}`);
    }
    saved.push({ path, nodes: savedKey && key ? nodes.map((node) => resealed(node, savedKey, key)) : nodes });
  }
  return saved;
}
