import { expect, it } from "vitest";
import { ensure, until } from "../cluster/support/until";
import { electedServices, type FaultCluster } from "./support/cluster";
import { Ledger } from "./support/ledger";
import { underFault } from "./support/under-fault";

/** The zone of each running instance of an app. */
async function zonesOf({ frontDoor, outputs }: FaultCluster, app: string): Promise<(string | undefined)[]> {
  const { tasks } = await frontDoor.marathon<{ tasks: { host: string; state: string }[] }>(`/v2/apps/${app}/tasks`);
  const running = tasks.filter(({ state }) => state === "TASK_RUNNING");
  return running.map(({ host }) => outputs.machines.find(({ address }) => address === host)?.zone);
}

it("the zone of the database and the leading master loses power: the other zones take over without losing rows or files", async () => {
  await underFault({
    async inject(cluster, waitUntilHealthy) {
      expect(new Set(await zonesOf(cluster, Ledger.app)).size, "zones of two instances").toBe(2);
      const [zone] = await zonesOf(cluster, "postgis");
      const inZone = cluster.outputs.machines.filter((each) => each.zone === zone).map(({ hostname }) => hostname);
      expect(cluster.names("core").filter((name) => inZone.includes(name))).not.toEqual([]);
      // The worst case: the next master does not report the slave as unreachable for ten minutes.
      await until(`a leading master in the zone ${zone}`, 120, async () => {
        const leader = await cluster.leader("mesos");
        if (inZone.includes(leader)) return true;
        await cluster.on(leader, "docker restart mesos-master");
        await waitUntilHealthy();
        return undefined;
      });
      const slave = cluster.names("slave").find((name) => !inZone.includes(name)) ?? "";
      const file = "/mnt/gv0/zone-lost";
      await cluster.on(slave, `echo before > ${file}; sync ${file}`);
      await cluster.powerOff(...inZone);
      await until(`leaders and all instances outside the zone ${zone}`, 180, async () => {
        const leaders = await Promise.all(electedServices.map((service) => cluster.leader(service)));
        ensure(!leaders.some((name) => inZone.includes(name)), leaders);
        const zones = [...(await zonesOf(cluster, "postgis")), ...(await zonesOf(cluster, Ledger.app))];
        ensure(zones.length === 3 && !zones.includes(zone), zones);
        const { status } = await cluster.frontDoor.request(Ledger.app, `/rows/zone-${Date.now()}`);
        ensure(status === 200, `writing a row returned ${status}`);
        return true;
      });
      expect(await cluster.on(slave, `echo after >> ${file}; cat ${file}; rm ${file}`)).toMatch(/^before\nafter/);
      await cluster.powerOn(...inZone);
    },
    timeoutSeconds: 180,
    // One request in flight in the zone's ingress proxy, and one in its app instance.
    allowedFailures: 2,
  });
});
