import { zooKeeperPort } from "@drover/lib/ports";
import type { Environment, PlannedMachine } from "../../stacks/environment";

/** Core services keep their persistent data here, each in its own folder. */
export const dataFolder = "/disk/ssd/data";

/** Where a slave's agent keeps its checkpoint and the tasks' sandboxes. */
export const agentFolder = `${dataFolder}/mesos-agent`;

/** The ZooKeeper session timeout of masters and agents, which bounds a master failover. Mesos's default is 10 s. */
export const mesosSession = ({ sessionTimeoutSeconds = 4 }: Environment): string => `${sessionTimeoutSeconds}secs`;

/** `zk://address:2181,…/path`. It lists addresses, because a name might resolve to only some members. */
export function zooKeeperUrl(core: readonly PlannedMachine[], path: string): string {
  return `zk://${zooKeeperServers(core)}/${path}`;
}

/** `address:2181,…` */
export function zooKeeperServers(core: readonly PlannedMachine[]): string {
  return core.map(({ address }) => `${address}:${zooKeeperPort}`).join(",");
}

/** `https://<name>.<domain>`, or the domain itself, with the port unless that is 443. */
export function publicUrl({ domain, frontDoor }: Environment, name?: string): string {
  return `https://${name ? `${name}.` : ""}${domain}${frontDoor.httpsPort === 443 ? "" : `:${frontDoor.httpsPort}`}`;
}
