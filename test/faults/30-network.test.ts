import { setTimeout as delay } from "node:timers/promises";
import { expect, it } from "vitest";
import { until } from "../cluster/support/until";
import type { Cluster, Led } from "./support/cluster";
import { underFault } from "./support/under-fault";

/** Drops what comes to a machine, by rules of iptables, for as long as `meanwhile` takes. */
async function dropped(
  cluster: Cluster,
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

/** Blocks a port on the machine of a leader: another one must lead by the end, and tasks must be the same. */
function blocked(service: Led, port: number, seconds: number): Promise<void> {
  return underFault({
    async happens(cluster) {
      const hostname = await cluster.leader(service);
      await dropped(cluster, hostname, portFrom(port), async () => {
        await delay(seconds * 1000);
        expect(await until("a leader", 5, () => cluster.leader(service))).not.toBe(hostname);
      });
    },
    keepsTasks: true,
    keepsSchedule: true,
    // A master that nobody reaches gives up after its pings and a write of the registry, 35 s; and the front proxy
    // beside it, which gets a third of the questions, reaches no other one either.
    leaderlessSeconds: 75,
  });
}

it("port 2181 is blocked at the leading Marathon for 30 s: another one leads, and no task is killed", () =>
  blocked("marathon", 2181, 30));

it("port 5050 is blocked at the leading master for 100 s: another one leads, and no task is killed", () =>
  blocked("mesos", 5050, 100));

// A killed container still ends its connections; a machine without power does not.
it("the machine of ZooKeeper's leader falls silent for 30 s, and no task is killed", () =>
  underFault({
    happens: async (cluster) =>
      dropped(cluster, await cluster.zooKeeperLeader(), ["INPUT -i eth0", "OUTPUT -o eth0"], () => delay(30_000)),
    keepsTasks: true,
    keepsSchedule: true,
    lostPages: 1,
  }));

it.each(["mesos", "chronos"] as const)(
  "the network is cut in halves for 200 s: the leader of %s and a slave are in the smaller one",
  (service) =>
    underFault({
      async happens(cluster) {
        const few = [await cluster.leader(service), service === "mesos" ? "slave-000" : "slave-001"] as const;
        const rules = cluster.outputs.machines
          .filter(({ hostname }) => !few.includes(hostname))
          .map(({ address }) => [`PREROUTING -t raw -s ${address}`, `POSTROUTING -t mangle -d ${address}`]);
        await dropped(cluster, few[0], rules.flat(), () =>
          dropped(cluster, few[1], rules.flat(), () => delay(200_000)),
        );
      },
      keepsSchedule: true,
      // The front proxy in the smaller half serves apps, so it goes on getting a third of the questions.
      leaderlessSeconds: 110,
    }),
);
