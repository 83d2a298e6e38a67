import { posix } from "node:path";
import type { Credentials } from "@drover/lib/credentials";
import { inChunks } from "@drover/lib/framework/in-chunks";
import { ownersAcl } from "@drover/lib/zookeeper/acl";
import type { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";

/** Who has nodes in ZooKeeper, each with all passwords that hold. */
export interface Owners {
  core: Credentials[];
  slave: Credentials[];
}

/** The leases of block volumes: all that slaves write. */
const slavesTree = "/drover/volumes";

/** The list of members, which ZooKeeper itself lets everybody read and nobody write. */
const ownNode = "/zookeeper/config";

const isIn = (tree: string, path: string) => `${path}/`.startsWith(`${tree}/`);

/** Everybody may read which master leads, as Mesos has it, and the way to the trees. */
const isPublic = (path: string) => isIn("/mesos", path) || path === "/" || path === posix.dirname(slavesTree);

/** Gives every node to its owners and to nobody else. @param client has shown the credentials of all of them */
export async function setRights(client: ZookeeperClient, { core, slave }: Owners): Promise<void> {
  const setAndList = async (path: string) => {
    try {
      await client.setAcl(path, ownersAcl(isIn(slavesTree, path) ? slave : core, isPublic(path)));
      return (await client.children(path)).map((name) => posix.join(path, name));
    } catch (error) {
      if (isZookeeperError(error, "NO_NODE")) return [];
      throw error;
    }
  };
  await client.mkdirp(slavesTree);
  for (let level = ["/"]; level.length > 0; ) {
    level = (await inChunks(level, setAndList)).flat().filter((path) => path !== ownNode);
  }
}
