import { type Credentials, formatCredentials } from "@drover/lib/credentials";
import type { Environment } from "../../stacks/environment";
import { zooKeeperServers } from "../core/ports";

/** A URL for each password, one a line: a session shows them all, so that its nodes open to each. */
export function zooKeeperUrls({ core }: Environment, path: string, all: readonly Credentials[]): string {
  return all.map((each) => `zk://${formatCredentials(each)}@${zooKeeperServers(core)}/${path}`).join("\n");
}
