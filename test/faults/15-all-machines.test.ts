import { setTimeout as delay } from "node:timers/promises";
import { expect, it } from "vitest";
import { underFault } from "./support/under-fault";

const betweenStartsMs = 4_000;

it("all machines lose their power, and start in a random order", () =>
  underFault({
    async happens(cluster) {
      const off = [...cluster.names("core"), ...cluster.names("slave")];
      await cluster.powerOff(...off);
      while (off.length > 0) {
        const next = off.splice(Math.floor(Math.random() * off.length), 1);
        console.log(`starting ${next}`);
        await cluster.powerOn(...next);
        await delay(betweenStartsMs);
      }
    },
    timeoutSeconds: 180,
    leaderlessSeconds: 180,
    lostPages: Number.POSITIVE_INFINITY,
  }));

// Nobody resolves the name of a machine that is off: servers that knew the first one by its name would start without it.
it("the shared volume's servers start while the first is off, and later keep their quorum without another", () =>
  underFault({
    async happens(cluster, untilWell) {
      const [first = "", second = "", third = ""] = cluster.names("core");
      await cluster.powerOff(first);
      for (const hostname of [second, third]) await cluster.on(hostname, "systemctl restart glusterd");
      await cluster.powerOn(first);
      await untilWell();
      await cluster.powerOff(second);
      const write =
        "while ((SECONDS < 45)); do date >/mnt/gv0/quorum; sync /mnt/gv0/quorum; sleep 1; done; echo written";
      expect(await cluster.on("slave-000", write)).toContain("written");
      await cluster.powerOn(second);
    },
    leaderlessSeconds: 80,
    lostPages: 2,
  }));
