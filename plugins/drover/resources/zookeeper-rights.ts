import { isDeepStrictEqual } from "node:util";
import { withZooKeeper } from "@drover/lib/remote/zookeeper";
import type { SshTarget } from "@drover/lib/ssh/connection";
import type { ResourceHandler } from "../server/resource";
import { type Owners, setAcls } from "../zookeeper/acls";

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
