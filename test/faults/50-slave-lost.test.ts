import { it } from "vitest";
import { resolve } from "../cluster/support/machine";
import { ensure, until } from "../cluster/support/until";
import { underFault } from "./support/under-fault";

interface Tasks {
  tasks: { host: string; state: string }[];
}

it("the slave of the database loses its power: the volume and every row are on another one", () =>
  underFault({
    async happens(cluster) {
      const place = async () => {
        const { tasks } = await cluster.door.marathon<Tasks>("/v2/apps/postgis/tasks");
        const running = tasks.filter(({ state }) => state === "TASK_RUNNING");
        ensure(running.length === 1, tasks);
        return cluster.hostnameOf(running[0]?.host ?? "");
      };
      const hostname = await place();
      await cluster.powerOff(hostname);
      await until("the database on another slave", 120, async () => (await place()) !== hostname || undefined);
      for (const server of cluster.names("core")) {
        await until(`${server} to name only the new slave`, 30, async () => {
          const found = await resolve(cluster.address(server), "postgis.marathon.mesos");
          ensure(found.join() === cluster.address(await place()), found);
          return true;
        });
      }
      await cluster.powerOn(hostname);
    },
    lostPages: 1,
  }));
