import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Credentials } from "@drover/lib/credentials";
import { inChunks } from "@drover/lib/framework/in-chunks";
import { withZooKeeper } from "@drover/lib/remote/zookeeper";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { ownersAcl } from "@drover/lib/zookeeper/acl";
import type { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import type { ResourceHandler } from "../server/resource";

/** The owners of ZooKeeper nodes, each with all its valid credentials. */
interface Owners {
  core: Credentials[];
  slave: Credentials[];
}

/** Slaves write only the leases of block volumes. */
const slavesTree = "/drover/volumes";

/** The ensemble's configuration, whose ACL ZooKeeper manages. */
const ownNode = "/zookeeper/config";

const isIn = (tree: string, path: string) => `${path}/`.startsWith(`${tree}/`);

/** Anyone may read Mesos' leader election, as upstream allows, and the parents of the trees. */
const isPublic = (path: string) => isIn("/mesos", path) || path === "/" || path === posix.dirname(slavesTree);

export interface ZooKeeperRightsInputs {
  /** Changes when a machine is replaced, which may have started without data. */
  core: SshTarget[];
  /** Secret. */
  owners: Owners;
}

async function set({ core, owners }: ZooKeeperRightsInputs): Promise<object> {
  await withZooKeeper(core, (client) => setAcls(client, owners), [...owners.core, ...owners.slave]);
  return {};
}

/** ZooKeeper stores password digests in each node's ACL, so every node is updated when the passwords change. */
export const zooKeeperRights: ResourceHandler<ZooKeeperRightsInputs, object> = {
  changed: (olds, news) => !isDeepStrictEqual([olds.core, olds.owners], [news.core, news.owners]),
  create: set,
  update: (_olds, news) => set(news),
};

/** Restricts the ACL of every node to its owners. @param client authenticated as all owners */
export async function setAcls(client: ZookeeperClient, { core, slave }: Owners): Promise<void> {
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
