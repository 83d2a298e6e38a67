import { expect } from "vitest";
import { Load } from "../../cluster/support/load";
import { missing } from "../../compatibility/support/fields";
import type { UpgradeCluster } from "./cluster";
import { sql, waitForApps } from "./workloads";
import { Writer } from "./writer";

const timeoutSeconds = 3_600;

/** What clients saw during a change. */
export interface Traffic {
  name: string;
  loads: Load[];
  writer: Writer;
}

/** Changes the cluster while two apps get requests and the database gets rows. */
export async function underLoad(
  cluster: UpgradeCluster,
  name: string,
  change: () => Promise<unknown>,
): Promise<Traffic> {
  const loads = ["demo-nginx", "ledger"].map((app) => new Load(cluster.endpoint, app, timeoutSeconds));
  const writer = new Writer(cluster.endpoint, name);
  try {
    await change();
    await waitForApps(cluster);
  } finally {
    await Promise.all([...loads.map((load) => load.stop()), writer.stop()]);
  }
  return { name, loads, writer };
}

export async function expectNoLoss(cluster: UpgradeCluster, { name, loads, writer }: Traffic): Promise<void> {
  const { acknowledged, rejected } = writer;
  console.log(
    `${name}: ${loads.map(({ requests }) => requests).join(" + ")} requests; ${acknowledged.length} rows acknowledged, ${rejected} rejected while the database moved`,
  );
  expect.soft([...loads, writer].flatMap(({ failures }) => failures)).toEqual([]);
  for (const { requests } of loads) expect(requests).toBeGreaterThan(0);
  expect(acknowledged).not.toEqual([]);
  expect(missing(acknowledged, (await sql(cluster, "SELECT id FROM rows")).split("\n"))).toEqual([]);
}
