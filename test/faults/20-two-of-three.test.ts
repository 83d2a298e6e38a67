import { expect, it } from "vitest";
import { until } from "../cluster/support/until";
import { underFault } from "./support/under-fault";

it("with two of three core machines down, writes fail, apps keep serving, and the cluster recovers on its own", () =>
  underFault({
    async inject(cluster) {
      const [first = "", second = ""] = cluster.names("core");
      await cluster.powerOff(first, second);
      await until("Marathon to lose its leader", 60, async () => {
        const response = await cluster.leader("marathon").catch(() => undefined);
        return response === undefined || undefined;
      });
      const change = { method: "PUT", body: { instances: 1 }, password: true, timeoutSeconds: 5 };
      const status = await cluster.frontDoor.request("marathon", "/v2/apps/ledger", change).then(
        (response) => response.status,
        () => 503,
      );
      expect(status).toBeGreaterThanOrEqual(500);
      expect((await cluster.frontDoor.request("ledger", "/")).status).toBe(200);
      await cluster.powerOn(first, second);
    },
    leaderlessSeconds: 120,
    allowedFailures: 2,
  }));
