import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Backup } from "@drover/lib/backup/contents";
import { definitionsInTrees, type SavedNode } from "./legacy-definitions";
import { flattenDefinitions } from "./live-definitions";
import type { RestoreSource } from "./types";

/** The file holds one node in each line. All of it may be longer than a string can be. */
async function readNodes(file: string): Promise<SavedNode[]> {
  const data = gunzipSync(await readFile(file));
  const nodes: SavedNode[] = [];
  for (let start = 0, end = data.indexOf("\n"); end >= 0; start = end + 1, end = data.indexOf("\n", start)) {
    nodes.push(JSON.parse(data.toString("utf8", start, end)) as SavedNode);
  }
  return nodes;
}

/** The definitions in a backup of any format, and warnings about them. */
export async function readSource(backup: Backup): Promise<RestoreSource & { warnings: string[] }> {
  const { manifest } = backup;
  if (backup.legacyFolder === undefined) {
    const { marathon, jobs, secretsKey } = backup.definitions;
    return { manifest, definitions: flattenDefinitions(marathon, jobs), secretsKey, warnings: [] };
  }
  const folder = backup.legacyFolder;
  const keyFile = join(folder, "secrets.key");
  try {
    const trees = ["marathon", "chronos"].map((name) => readNodes(join(folder, `zookeeper-${name}.ndjson.gz`)));
    const secretsKey = existsSync(keyFile) ? await readFile(keyFile, "utf8") : undefined;
    return { manifest, secretsKey, ...definitionsInTrees((await Promise.all(trees)).flat()) };
  } catch (error) {
    throw new Error(`cannot restore ${folder}: ${(error as Error).message}`);
  }
}
