import { afterAll, beforeAll, expect, it } from "vitest";
import { Instances } from "../instances";
import { anAgent, ClusterDouble } from "../test/mock-cluster";
import { LiveTables } from "./live-tables";
import { type Agent, SlavesWatch } from "./slaves-watch";

let cluster: ClusterDouble;
beforeAll(async () => {
  cluster = await ClusterDouble.start();
});
afterAll(() => cluster.stop());

/** The slaves that a new console calls lost when it has seen these agents, in turn. */
async function lostBeside(...turns: Agent[][]): Promise<object> {
  const tables = new LiveTables();
  const watch = new SlavesWatch(new Instances("mesos", [cluster.url]), tables);
  for (const agents of turns) {
    cluster.agents = agents;
    await watch.read();
  }
  const told: Record<string, object> = {};
  tables.listen((change) => Object.assign(told, { [JSON.parse(change).table]: JSON.parse(change).rows }));
  return told.lostSlaves ?? {};
}

it("a slave that Mesos has given up is lost until another has come, whichever master leads", async () => {
  const at = Math.floor(Date.now() / 1000) - 60;
  cluster.registry = { unreachable: { slaves: [{ id: { value: "S1" }, timestamp: { nanoseconds: at * 1e9 } }] } };
  const lost = { S1: { since: new Date(at * 1000).toISOString() } };
  expect(await lostBeside([anAgent(0)])).toEqual(lost);
  expect(await lostBeside([anAgent(0), { ...anAgent(2), registered_time: at + 1 }])).toEqual({});
  const atNewMaster = {
    registered_time: at + 1,
    reregistered_time: at + 1,
    pid: `slave(1)@${new URL(cluster.url).host}`,
  };
  expect(await lostBeside([{ ...anAgent(0), ...atNewMaster }])).toEqual(lost);
  // Lost before the other's last start, an hour ago: that one is back, not new.
  cluster.registry = { unreachable: { slaves: [{ id: { value: "S1" }, timestamp: { nanoseconds: 1e9 } }] } };
  expect(await lostBeside([anAgent(0)], [], [{ ...anAgent(0), ...atNewMaster }])).toHaveProperty("S1");
});

it("so is one that has not come to a new master", async () => {
  cluster.registry = {
    slaves: { slaves: [0, 1].map((n) => ({ info: { id: { value: `S${n}` }, hostname: `10.0.0.2${n}` } })) },
  };
  expect(await lostBeside([anAgent(0)])).toEqual({ S1: { name: "10.0.0.21", since: expect.any(String) } });
});
