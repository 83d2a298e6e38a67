import { expect, it } from "vitest";
import { outputs } from "../../cli/pulumi/stack";
import { npm, succeeded } from "../cluster/support/cli";
import { stack } from "./support/cluster";
import { killAt } from "./support/kill-at";
import { underFault } from "./support/under-fault";

it("a core machine is replaced by an empty one, which syncs all data from the others", () =>
  underFault({
    async inject(cluster) {
      const hostname = await cluster.zooKeeperLeader();
      await cluster.on(hostname, "touch /disk/ssd/planted");
      const replace = ["replace", [hostname, "-e", stack, "--yes"], { timeoutSeconds: 900 }] as const;
      const { output } = await succeeded(npm(...replace));
      expect(output).toContain(`${hostname}: is in sync with the other core machines`);
      expect(await cluster.on(hostname, "ls /disk/ssd")).not.toMatch(/planted|come-back-empty/);
    },
    allowedFailures: 1,
  }));

it("`up` finishes a replacement that was killed", () =>
  underFault({
    async inject(cluster) {
      await cluster.on("ops120", "touch /disk/ssd/planted");
      await killAt(/quorum-ops120 deleted/, stack, ["replace", "ops120", "-e", stack, "--yes"]);
      await succeeded(npm("up", [stack], { timeoutSeconds: 900 }));
      const before = cluster.outputs.machines;
      const recreated = (await outputs(stack)).machines.filter(({ instance }, i) => instance !== before[i]?.instance);
      expect(recreated.map(({ hostname }) => hostname)).toEqual(["ops120"]);
      expect(await cluster.on("ops120", "ls /disk/ssd")).not.toMatch(/planted|come-back-empty/);
    },
    allowedFailures: 1,
  }));

it("a core machine that the quorum needs is not replaced", () =>
  underFault({
    async inject(cluster) {
      const [first = "", second = ""] = cluster.names("core");
      await cluster.powerOff(first);
      const { code, output } = await npm("replace", [second, "-e", stack, "--yes"]);
      await cluster.powerOn(first);
      expect(code).toBe(1);
      expect(output).toContain(`${second} cannot be replaced now, so nothing was changed`);
    },
    allowedFailures: 1,
  }));
