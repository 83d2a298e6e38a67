import { posix } from "node:path";
import type { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import type { SavedNode } from "../../../cli/restore/legacy-definitions";

export interface SavedTree {
  path: string;
  nodes: SavedNode[];
}

/** All nodes of a tree, parents first, except ephemeral ones and those that are deleted meanwhile. */
export async function readTree(client: ZookeeperClient, path: string): Promise<SavedNode[]> {
  try {
    const { data, ephemeral } = await client.get(path);
    if (ephemeral) return [];
    const nodes: SavedNode[] = [{ path, data: data.toString("base64") }];
    for (const name of (await client.children(path)).sort())
      nodes.push(...(await readTree(client, posix.join(path, name))));
    return nodes;
  } catch (error) {
    if (isZookeeperError(error, "NO_NODE")) return [];
    throw error;
  }
}

async function removeTree(client: ZookeeperClient, path: string): Promise<void> {
  try {
    for (const name of await client.children(path)) await removeTree(client, posix.join(path, name));
    await client.remove(path);
  } catch (error) {
    if (!isZookeeperError(error, "NO_NODE")) throw error;
  }
}

/** Replaces a tree. The service that uses it must be stopped. */
export async function writeTree(client: ZookeeperClient, root: string, nodes: readonly SavedNode[]): Promise<void> {
  await removeTree(client, root);
  for (const { path, data } of nodes) await client.create(path, Buffer.from(data, "base64"));
}
