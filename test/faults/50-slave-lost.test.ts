import { it } from "vitest";
import { resolve } from "../cluster/support/machine";
import { ensure, until } from "../cluster/support/until";
import { underFault } from "./support/under-fault";

interface Tasks {
  tasks: { host: string; state: string }[];
}

it("the database's slave loses power: its volume moves to another slave with every row", () =>
  underFault({
    async inject(cluster) {
      const databaseSlave = async () => {
        const { tasks } = await cluster.frontDoor.marathon<Tasks>("/v2/apps/postgis/tasks");
        const running = tasks.filter(({ state }) => state === "TASK_RUNNING");
        ensure(running.length === 1, tasks);
        return cluster.hostnameOf(running[0]?.host ?? "");
      };
      const hostname = await databaseSlave();
      await cluster.powerOff(hostname);
      await until("the database on another slave", 120, async () => (await databaseSlave()) !== hostname || undefined);
      for (const server of cluster.names("core")) {
        await until(`${server} to resolve only the new slave`, 60, async () => {
          const found = await resolve(cluster.address(server), "postgis.marathon.mesos");
          ensure(found.join() === cluster.address(await databaseSlave()), found);
          return true;
        });
      }
      await cluster.powerOn(hostname);
    },
    allowedFailures: 1,
  }));
