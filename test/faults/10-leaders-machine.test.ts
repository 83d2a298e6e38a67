import { it } from "vitest";
import { ensure, until } from "../cluster/support/until";
import { type Cluster, led } from "./support/cluster";
import { underFault } from "./support/under-fault";

const leaderTimeoutSeconds = 40;

/** Takes the power from a core machine until everything is led from others, and gives it back. */
async function withoutPower(cluster: Cluster, hostname: string): Promise<void> {
  await cluster.powerOff(hostname);
  await until(`leaders on other machines than ${hostname}`, leaderTimeoutSeconds, async () => {
    const leaders = await Promise.all([...led.map((service) => cluster.leader(service)), cluster.zooKeeperLeader()]);
    ensure(!leaders.includes(hostname), leaders);
    return true;
  });
  await cluster.powerOn(hostname);
}

it.each([
  ["the leading Mesos master", (cluster: Cluster) => cluster.leader("mesos")],
  ["the leading Marathon", (cluster: Cluster) => cluster.leader("marathon")],
  ["ZooKeeper's leader", (cluster: Cluster) => cluster.zooKeeperLeader()],
])("the machine of %s loses its power", (_what, where) =>
  underFault({
    happens: async (cluster) => withoutPower(cluster, await where(cluster)),
    lostPages: 1,
    keepsTasks: true,
  }),
);
