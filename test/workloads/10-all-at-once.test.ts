import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { totalMb } from "../../bench/memory";
import { until } from "../cluster/support/until";
import { uses } from "./support/uses";
import { environment, Workloads } from "./support/workloads";

/** From the loss of a slave until everything that ran there does its work elsewhere. */
const recoveryTimeoutSeconds = 180;

let cluster: Workloads;
beforeAll(async () => {
  cluster = await Workloads.up();
});
afterAll(() => cluster?.hasSlaves(cluster.slaves().length));

/** Has every app do its work, one after the other, and tells how long each took to be ready for it. */
async function useAll(time: number): Promise<void> {
  const started = Date.now();
  const took: string[] = [];
  for (const [name, use] of Object.entries(uses)) {
    await until(`${name} to work`, recoveryTimeoutSeconds, async () => {
      await use(cluster, time);
      return true;
    });
    took.push(`${name} ${((Date.now() - started) / 1000).toFixed(0)} s`);
  }
  console.log(`time ${time}: ${took.join(", ")}`);
}

describe("every app of apps/ on one cluster", () => {
  it("is healthy after one `up`, in less than 4 GB of memory", async () => {
    expect(await cluster.healthy(10)).not.toEqual([]);
    expect(await totalMb(environment)).toBeLessThan(4000);
  });

  it("does what its user wants of it", () => useAll(1));

  it("survives the loss of its slave, with its data", async () => {
    for (const [index, slave] of cluster.slaves().entries()) {
      const lost = (await cluster.apps()).filter(({ tasks }) =>
        tasks.some(({ host }) => host === cluster.outputs.machines.find(({ hostname }) => hostname === slave)?.address),
      );
      console.log(`${slave} goes, and with it ${lost.map(({ id }) => id).join(", ")}`);
      await cluster.power(slave, "kill");
      await cluster.hasSlaves(cluster.slaves().length - 1);
      await useAll(index + 2);
      await cluster.power(slave, "start");
      await cluster.hasSlaves(cluster.slaves().length);
    }
    expect(await cluster.healthy(120)).not.toEqual([]);
  });
});
