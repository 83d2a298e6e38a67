import { afterAll, beforeAll, expect, it } from "vitest";
import { ServiceClient } from "../service-client";
import { MockCluster } from "../test/mock-cluster";
import { LiveTables } from "./live-tables";
import { type Agent, SlavesWatch } from "./slaves-watch";

let cluster: MockCluster;
beforeAll(async () => {
  cluster = await MockCluster.start();
});
afterAll(() => cluster.stop());

/** The `lostSlaves` table of a new console that has seen these lists of agents in turn. */
async function lostAfter(...turns: Agent[][]): Promise<object> {
  const tables = new LiveTables();
  const watch = new SlavesWatch(new ServiceClient("mesos", [cluster.url]), tables);
  for (const agents of turns) {
    cluster.agents = agents;
    await watch.read();
  }
  const rows: Record<string, object> = {};
  tables.listen((change) => Object.assign(rows, { [JSON.parse(change).table]: JSON.parse(change).rows }));
  return rows.lostSlaves ?? {};
}

it("reports an unreachable slave until a new one replaces it, also after a master failover", async () => {
  const at = Math.floor(Date.now() / 1000) - 60;
  cluster.registry = { unreachable: { slaves: [{ id: { value: "S1" }, timestamp: { nanoseconds: at * 1e9 } }] } };
  const lost = { S1: { since: new Date(at * 1000).toISOString() } };
  expect(await lostAfter([cluster.agent(0)])).toEqual(lost);
  expect(await lostAfter([cluster.agent(0), { ...cluster.agent(2), registered_time: at + 1 }])).toEqual({});
  const atNewMaster = {
    registered_time: at + 1,
    reregistered_time: at + 1,
  };
  expect(await lostAfter([{ ...cluster.agent(0), ...atNewMaster }])).toEqual(lost);
  // An agent that was seen before has restarted, so it replaces nothing.
  cluster.registry = { unreachable: { slaves: [{ id: { value: "S1" }, timestamp: { nanoseconds: 1e9 } }] } };
  expect(await lostAfter([cluster.agent(0)], [], [{ ...cluster.agent(0), ...atNewMaster }])).toHaveProperty("S1");
});

it("reports a slave that has not registered with the new master", async () => {
  cluster.registry = {
    slaves: { slaves: [0, 1].map((n) => ({ info: { id: { value: `S${n}` }, hostname: `10.0.0.2${n}` } })) },
  };
  expect(await lostAfter([cluster.agent(0)])).toEqual({ S1: { name: "10.0.0.21", since: expect.any(String) } });
});
