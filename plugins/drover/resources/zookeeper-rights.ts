import { isDeepStrictEqual } from "node:util";
import type { SshTarget } from "../../../operations/ssh/connection";
import { withZooKeeper } from "../../../operations/zookeeper/access";
import { type Owners, setRights } from "../../../operations/zookeeper/rights";
import type { ResourceHandler } from "../server/resource";

export interface ZooKeeperRightsInputs {
  /** Others when a machine was made again, which may have begun without data. */
  core: SshTarget[];
  /** Secret. */
  owners: Owners;
}

async function set({ core, owners }: ZooKeeperRightsInputs): Promise<object> {
  await withZooKeeper(core, (client) => setRights(client, owners), [...owners.core, ...owners.slave]);
  return {};
}

/** ZooKeeper keeps the digests of passwords with each node, so each has to be told when passwords come or go. */
export const zooKeeperRights: ResourceHandler<ZooKeeperRightsInputs, object> = {
  changed: (olds, news) => !isDeepStrictEqual([olds.core, olds.owners], [news.core, news.owners]),
  create: set,
  update: (_olds, news) => set(news),
};
