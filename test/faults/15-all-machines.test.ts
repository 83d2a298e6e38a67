import { setTimeout as delay } from "node:timers/promises";
import { expect, it } from "vitest";
import { underFault } from "./support/under-fault";

const betweenStartsMs = 4_000;

it("all machines lose power, and restart in random order", () =>
  underFault({
    async inject(cluster) {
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
    allowedFailures: Number.POSITIVE_INFINITY,
  }));

// The name of a machine that is off does not resolve. Servers that knew the first one by name would start without it.
it("GlusterFS servers that restart while the first is off keep their quorum when another fails later", () =>
  underFault({
    async inject(cluster, waitUntilHealthy) {
      const [first = "", second = "", third = ""] = cluster.names("core");
      await cluster.powerOff(first);
      for (const hostname of [second, third]) await cluster.on(hostname, "systemctl restart glusterd");
      await cluster.powerOn(first);
      await waitUntilHealthy();
      await cluster.powerOff(second);
      const write =
        "while ((SECONDS < 45)); do date >/mnt/gv0/quorum; sync /mnt/gv0/quorum; sleep 1; done; echo written";
      expect(await cluster.on("slave-000", write)).toContain("written");
      await cluster.powerOn(second);
    },
    leaderlessSeconds: 80,
    allowedFailures: 2,
  }));
