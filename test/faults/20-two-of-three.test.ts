import { expect, it } from "vitest";
import { until } from "../cluster/support/until";
import { underFault } from "./support/under-fault";

it("without two of three core machines nothing is decided, apps serve on, and all comes back by itself", () =>
  underFault({
    async happens(cluster) {
      const [first = "", second = ""] = cluster.names("core");
      await cluster.powerOff(first, second);
      await until("nobody to lead Marathon", 60, async () => {
        const answer = await cluster.leader("marathon").catch(() => undefined);
        return answer === undefined || undefined;
      });
      const change = { method: "PUT", body: { instances: 1 }, password: true, timeoutSeconds: 5 };
      const status = await cluster.door.request("marathon", "/v2/apps/ledger", change).then(
        (answer) => answer.status,
        () => 503,
      );
      expect(status).toBeGreaterThanOrEqual(500);
      expect((await cluster.door.request("ledger", "/")).status).toBe(200);
      await cluster.powerOn(first, second);
    },
    leaderlessSeconds: 120,
    lostPages: 2,
  }));
