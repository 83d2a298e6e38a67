import { setTimeout as delay } from "node:timers/promises";
import { it } from "vitest";
import { underFault } from "./support/under-fault";

const stoppedMs = 60_000;

it("a leading master that is paused for a minute does not act as leader when it resumes", () =>
  underFault({
    async inject(cluster) {
      const hostname = await cluster.leader("mesos");
      const signal = (name: string) =>
        cluster.on(hostname, `kill -${name} $(docker inspect -f '{{.State.Pid}}' mesos-master)`);
      await signal("STOP");
      await delay(stoppedMs);
      await signal("CONT");
      await cluster.waitUntilMastersAgree();
    },
  }));
