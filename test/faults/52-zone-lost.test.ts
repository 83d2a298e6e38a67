import { expect, it } from "vitest";
import { ensure, until } from "../cluster/support/until";
import { type Cluster, led } from "./support/cluster";
import { Ledger } from "./support/ledger";
import { underFault } from "./support/under-fault";

/** The zone of each running instance of an app. */
async function zonesOf({ door, outputs }: Cluster, app: string): Promise<(string | undefined)[]> {
  const { tasks } = await door.marathon<{ tasks: { host: string; state: string }[] }>(`/v2/apps/${app}/tasks`);
  const running = tasks.filter(({ state }) => state === "TASK_RUNNING");
  return running.map(({ host }) => outputs.machines.find(({ address }) => address === host)?.zone);
}

it("the zone of the database loses its power: the others lead, serve, and have every row and file", async () => {
  await underFault({
    async happens(cluster) {
      expect(new Set(await zonesOf(cluster, Ledger.app)).size, "zones of two instances").toBe(2);
      const [zone] = await zonesOf(cluster, "postgis");
      const lost = cluster.outputs.machines.filter((each) => each.zone === zone).map(({ hostname }) => hostname);
      expect(cluster.names("core").filter((name) => lost.includes(name))).not.toEqual([]);
      const slave = cluster.names("slave").find((name) => !lost.includes(name)) ?? "";
      const file = "/mnt/gv0/zone-lost";
      await cluster.on(slave, `echo before > ${file}; sync ${file}`);
      await cluster.powerOff(...lost);
      await until(`leaders and all instances outside the zone ${zone}`, 180, async () => {
        const leaders = await Promise.all(led.map((service) => cluster.leader(service)));
        ensure(!leaders.some((name) => lost.includes(name)), leaders);
        const zones = [...(await zonesOf(cluster, "postgis")), ...(await zonesOf(cluster, Ledger.app))];
        ensure(zones.length === 3 && !zones.includes(zone), zones);
        const { status } = await cluster.door.request(Ledger.app, `/rows/zone-${Date.now()}`);
        ensure(status === 200, `a row is answered with ${status}`);
        return true;
      });
      expect(await cluster.on(slave, `echo after >> ${file}; cat ${file}; rm ${file}`)).toMatch(/^before\nafter/);
      await cluster.powerOn(...lost);
    },
    timeoutSeconds: 180,
    // One inside the zone's front proxy, and one inside its instance.
    lostPages: 2,
  });
});
