import { it } from "vitest";
import { ensure, until } from "../cluster/support/until";
import { electedServices, type FaultCluster } from "./support/cluster";
import { underFault } from "./support/under-fault";

const leaderTimeoutSeconds = 40;

/** Powers a core machine off until all leaders have moved, then powers it on. */
async function powerCycle(cluster: FaultCluster, hostname: string): Promise<void> {
  await cluster.powerOff(hostname);
  await until(`leaders on machines other than ${hostname}`, leaderTimeoutSeconds, async () => {
    const leaders = await Promise.all([
      ...electedServices.map((service) => cluster.leader(service)),
      cluster.zooKeeperLeader(),
    ]);
    ensure(!leaders.includes(hostname), leaders);
    return true;
  });
  await cluster.powerOn(hostname);
}

it.each([
  ["the leading Mesos master", (cluster: FaultCluster) => cluster.leader("mesos")],
  ["the leading Marathon", (cluster: FaultCluster) => cluster.leader("marathon")],
  ["ZooKeeper's leader", (cluster: FaultCluster) => cluster.zooKeeperLeader()],
])("the machine of %s loses power", (_what, findLeader) =>
  underFault({
    inject: async (cluster) => powerCycle(cluster, await findLeader(cluster)),
    allowedFailures: 1,
    keepsTasks: true,
  }),
);
