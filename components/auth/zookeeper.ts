import { type Credentials, formatCredentials } from "@drover/lib/credentials";
import * as pulumi from "@pulumi/pulumi";
import { ZooKeeperRights } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import { zooKeeperServers } from "../core/ports";
import type { CoreHost } from "../machines/core-host";
import type { Logins } from "./logins";

/** One URL per line and password. A session authenticates with all of them, so that its nodes accept each. */
export function zooKeeperUrls({ core }: Environment, path: string, all: readonly Credentials[]): string {
  return all.map((each) => `zk://${formatCredentials(each)}@${zooKeeperServers(core)}/${path}`).join("\n");
}

/** Restricts ZooKeeper's nodes to the valid passwords. It must follow the services, which create nodes with theirs. */
export function setZooKeeperAcls(
  logins: pulumi.Output<Logins>,
  hosts: readonly CoreHost[],
  opts: pulumi.CustomResourceOptions,
): ZooKeeperRights {
  const owners = logins.apply((known) => ({ core: known.accepted("core"), slave: known.accepted("slave") }));
  return new ZooKeeperRights("zookeeper-rights", { core: pulumi.all(hosts.map(({ ssh }) => ssh)), owners }, opts);
}
