import { setTimeout as delay } from "node:timers/promises";
import { it } from "vitest";
import { until } from "../cluster/support/until";
import type { ElectedService, FaultCluster } from "./support/cluster";
import { underFault } from "./support/under-fault";

/** Drops a machine's packets that match iptables rules, while `meanwhile` runs. */
async function withPacketsDropped(
  cluster: FaultCluster,
  hostname: string,
  rules: readonly string[],
  meanwhile: () => Promise<unknown>,
) {
  const change = (action: string) => rules.map((rule) => `iptables -w ${action} ${rule} -j DROP`).join("\n");
  await cluster.on(hostname, change("-I"));
  try {
    await meanwhile();
  } finally {
    await cluster.on(hostname, change("-D"));
  }
}

const portFrom = (port: number) => [`OUTPUT -p tcp --dport ${port}`, `INPUT -p tcp --dport ${port}`];

/** Blocks a port on a leader's machine. Another instance must take over, and no task may restart. */
function blockPort(service: ElectedService, port: number, seconds: number): Promise<void> {
  return underFault({
    async inject(cluster) {
      const hostname = await cluster.leader(service);
      await withPacketsDropped(cluster, hostname, portFrom(port), async () => {
        await delay(seconds * 1000);
        await until("another leader", 120, async () => (await cluster.leader(service)) !== hostname || undefined);
      });
    },
    keepsTasks: true,
    watchesJob: true,
    // An isolated master exits after 35 s of failed pings and a failed registry write. The ingress proxy on its machine
    // gets a third of the requests, and cannot reach the other masters either.
    leaderlessSeconds: 75,
  });
}

it("port 2181 is blocked at the leading Marathon for 30 s: another instance takes over, and no task is killed", () =>
  blockPort("marathon", 2181, 30));

it("port 5050 is blocked at the leading master for 100 s: another instance takes over, and no task is killed", () =>
  blockPort("mesos", 5050, 100));

// A killed container still closes its connections; a machine without power does not.
it("the machine of ZooKeeper's leader is unresponsive for 30 s, and no task is killed", () =>
  underFault({
    inject: async (cluster) =>
      withPacketsDropped(cluster, await cluster.zooKeeperLeader(), ["INPUT -i eth0", "OUTPUT -o eth0"], () =>
        delay(30_000),
      ),
    keepsTasks: true,
    watchesJob: true,
    allowedFailures: 1,
  }));

it.each(["mesos", "chronos"] as const)("a 200 s network partition isolates the %s leader and a slave", (service) =>
  underFault({
    async inject(cluster) {
      const minority = [await cluster.leader(service), service === "mesos" ? "slave-000" : "slave-001"] as const;
      const rules = cluster.outputs.machines
        .filter(({ hostname }) => !minority.includes(hostname))
        .map(({ address }) => [`PREROUTING -t raw -s ${address}`, `POSTROUTING -t mangle -d ${address}`]);
      await withPacketsDropped(cluster, minority[0], rules.flat(), () =>
        withPacketsDropped(cluster, minority[1], rules.flat(), () => delay(200_000)),
      );
    },
    watchesJob: true,
    // The ingress proxy in the minority still serves apps, so it keeps getting a third of the requests.
    leaderlessSeconds: 110,
  }),
);
