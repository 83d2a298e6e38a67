import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { totalMb } from "../../bench/memory";
import { until } from "../cluster/support/until";
import { smokeTests } from "./support/smoke-tests";
import { environment, Workloads } from "./support/workloads";

/** From the loss of a slave until all its apps work elsewhere. */
const recoveryTimeoutSeconds = 180;

let cluster: Workloads;
beforeAll(async () => {
  cluster = await Workloads.up();
});
afterAll(() => cluster?.waitForSlaves(cluster.slaves().length));

/** Runs every app's smoke test in turn, and logs when each passed. */
async function testAll(round: number): Promise<void> {
  const started = Date.now();
  const durations: string[] = [];
  for (const [name, smokeTest] of Object.entries(smokeTests)) {
    await until(`${name} to work`, recoveryTimeoutSeconds, async () => {
      await smokeTest(cluster, round);
      return true;
    });
    durations.push(`${name} ${((Date.now() - started) / 1000).toFixed(0)} s`);
  }
  console.log(`round ${round}: ${durations.join(", ")}`);
}

describe("the examples of the environment `workloads` on one cluster", () => {
  it("is healthy after one `up`, in less than 4 GB of memory", async () => {
    expect(await cluster.healthy(10)).not.toEqual([]);
    expect(await totalMb(environment)).toBeLessThan(4000);
  });

  it("passes its smoke test", () => testAll(1));

  it("survives the loss of its slave, with its data", async () => {
    for (const [index, slave] of cluster.slaves().entries()) {
      const affected = (await cluster.apps()).filter(({ tasks }) =>
        tasks.some(({ host }) => host === cluster.outputs.machines.find(({ hostname }) => hostname === slave)?.address),
      );
      console.log(`killing ${slave}, which runs ${affected.map(({ id }) => id).join(", ")}`);
      await cluster.power(slave, "kill");
      await cluster.waitForSlaves(cluster.slaves().length - 1);
      await testAll(index + 2);
      await cluster.power(slave, "start");
      await cluster.waitForSlaves(cluster.slaves().length);
    }
    expect(await cluster.healthy(120)).not.toEqual([]);
  });
});
