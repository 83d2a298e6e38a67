import { expect, it } from "vitest";
import { pulumi, succeeded } from "../cluster/support/cli";
import { stack } from "./support/cluster";
import { Outages } from "./support/outages";
import { underFault } from "./support/under-fault";

const services = "zookeeper mesos-master marathon chronos mesos-dns config-server bind console edge haproxy".split(" ");

it.each(services)("%s is recreated on every core machine, and no request fails", (service) =>
  underFault({
    async inject(cluster) {
      const ids = () =>
        Promise.all(cluster.names("core").map((name) => cluster.on(name, `docker inspect -f '{{.Id}}' ${service}`)));
      const before = await ids();
      const containers = `**docker:index/container:Container::${service}-*`;
      // The cluster's other host names are probed by the leader checks.
      const outages = new Outages({
        console: async () =>
          expect((await cluster.frontDoor.request("console", "/", { password: true })).status).toBe(200),
      });
      await succeeded(pulumi(["up", "--yes", "--skip-preview", "-s", stack, "--replace", containers])).finally(() =>
        outages.stop(),
      );
      console.log(`the console was unavailable for ${outages.totalSeconds.console} s`);
      expect((await ids()).filter((id) => before.includes(id))).toEqual([]);
    },
    leaderlessSeconds: 5,
    keepsTasks: true,
  }),
);
