import type { InstanceVolumes, VolumeMove } from "@drover/lib/marathon/types";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";
import type { SimulatedTask } from "../test/simulated-mesos";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));

const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 16 } }] };
const app = { id: "/shop/db", cmd: "serve", role: "shop", container };

let marathon: SimulatedMarathon;
let task: SimulatedTask;
let source: InstanceVolumes;
let other: string;
beforeEach(async () => {
  marathon = await SimulatedMarathon.start({ MARATHON_MESOS_ROLE: "default" });
  await marathon.ok("POST", "/v2/apps", app);
  await marathon.settle();
  task = marathon.mesos.live[0] as SimulatedTask;
  source = (await listed())[0] as InstanceVolumes;
  other = source.host === "agent-1" ? "agent-2" : "agent-1";
});
afterEach(() => marathon.close());

const listed = async (): Promise<InstanceVolumes[]> => (await marathon.ok("GET", "/v2/persistent-volumes")).volumes;
const places = async () => (await listed()).map(({ host, status }) => `${status} on ${host}`).sort();
const hosts = () => marathon.mesos.live.map(({ agentId }) => agentId);
const begin = async (instanceId = source.instanceId): Promise<VolumeMove> =>
  (await marathon.ok("POST", "/v2/volume-moves", { instanceId, hosts: ["agent-1", "agent-2"] })).move;
const renew = async ({ id }: VolumeMove, body = {}): Promise<VolumeMove> =>
  (await marathon.ok("PUT", `/v2/volume-moves/${id}`, body)).move;
const commit = ({ id, taskId }: VolumeMove) => marathon.call("POST", `/v2/volume-moves/${id}/commit`, { taskId });

/** Takes a move to the point at which its client copies the data. */
async function stopped(): Promise<VolumeMove> {
  const move = await begin();
  await marathon.advance(2);
  await renew(move, { stop: true });
  await marathon.settle();
  return renew(move);
}

it("a move reserves its target while the task runs, and holds the task once it is stopped", async () => {
  const move = await begin();
  await marathon.advance(2);
  expect(await renew(move)).toMatchObject({ state: "reserved", target: { host: other, role: "shop" } });
  expect(marathon.mesos.live).toEqual([task]);
  expect(await renew(move, { stop: true })).toMatchObject({ state: "stopping" });
  await marathon.settle();
  await marathon.failOver();
  await marathon.advance(10);
  expect([(await renew(move)).state, hosts()]).toEqual(["stopped", []]);
  expect(await places()).toEqual([`idle on ${source.host}`, `moving on ${other}`]);
});

it("the source is destroyed only after the task runs on the target", async () => {
  const move = await stopped();
  marathon.mesos.agents.delete(other);
  expect([(await commit(move)).status, (await commit(move)).status]).toEqual([200, 200]);
  await marathon.failOver();
  await marathon.advance(120);
  expect([hosts(), await places()]).toEqual([[], [`idle on ${other}`, `moved on ${source.host}`]]);
  marathon.mesos.agents.add(other);
  await marathon.advance(6);
  expect([hosts(), await places()]).toEqual([[other], [`in-use on ${other}`]]);
  expect(marathon.mesos.volumeIds).toEqual(move.target?.volumes.map(({ persistenceId }) => persistenceId));
});

it("the volume of a suspended app moves without a task", async () => {
  await marathon.ok("PUT", "/v2/apps/shop/db", { instances: 0 });
  await marathon.settle();
  await commit(await stopped());
  await marathon.advance(4);
  expect([hosts(), await places()]).toEqual([[], [`idle on ${other}`]]);
});

it("a moved volume is kept when Mesos rejects the first launch on it", async () => {
  const move = await stopped();
  marathon.mesos.onLaunch = (launched) => queueMicrotask(() => marathon.mesos.update(launched, "TASK_ERROR"));
  await commit(move);
  await marathon.advance(10);
  expect(await places()).toEqual([`idle on ${other}`, `moved on ${source.host}`]);
});

it.each([
  ["its client stops renewing it", () => marathon.advance(65)],
  ["it is cancelled", ({ id }: VolumeMove) => marathon.ok("DELETE", `/v2/volume-moves/${id}`)],
])("the task returns to the source when %s, and the move cannot be committed", async (_, end) => {
  const move = await stopped();
  await end(move);
  await marathon.settle();
  expect((await commit(move)).status).toBe(404);
  expect([hosts(), marathon.mesos.volumeIds]).toEqual([[source.host], source.persistenceIds]);
});

it("a second move replaces the first, and gets a target of its own", async () => {
  const [first, second] = [await stopped(), await stopped()];
  expect(second.target?.volumes).not.toEqual(first.target?.volumes);
  expect([(await commit(first)).status, (await commit(second)).status]).toEqual([404, 200]);
  await marathon.advance(6);
  expect(await places()).toEqual([`in-use on ${other}`]);
});

it("a move is not committed before its task has stopped, for another task, or without its target", async () => {
  const running = await begin();
  await marathon.advance(2);
  expect((await commit(running)).status).toBe(409);
  const move = await stopped();
  expect((await commit({ ...move, taskId: "other" })).status).toBe(409);
  marathon.mesos.reservations = marathon.mesos.reservations.filter(({ agentId }) => agentId !== other);
  expect((await commit(move)).status).toBe(409);
});

it("a leader that fails in the middle of a commit leaves one instance", async () => {
  const move = await stopped();
  const { nodes } = marathon.zookeeper;
  const old = [...nodes].filter(([path]) => path.includes(source.instanceId));
  expect(old).toHaveLength(1);
  await commit(move);
  for (const [path, node] of old) nodes.set(path, node);
  await marathon.failOver();
  await marathon.advance(6);
  expect([hosts(), await places()]).toEqual([[other], [`in-use on ${other}`]]);
});

it("a move respects the app's constraints, and says why it has no target", async () => {
  await marathon.ok("PUT", "/v2/apps/shop/db", { constraints: [["hostname", "UNIQUE"]] });
  await marathon.settle();
  await marathon.ok("PUT", "/v2/apps/shop/db", { instances: 2 });
  await marathon.settle();
  const move = await begin();
  await marathon.advance(2);
  expect(await renew(move)).toMatchObject({ state: "reserving", declined: ["UnfulfilledConstraint"] });
  expect((await marathon.call("PUT", `/v2/volume-moves/${move.id}`, { stop: true })).status).toBe(409);
  expect(hosts()).toHaveLength(2);
});

it("an idle volume of the same app does not take the place of a moving one", async () => {
  await marathon.ok("PUT", "/v2/apps/shop/db", { instances: 2 });
  await marathon.settle();
  await marathon.ok("PUT", "/v2/apps/shop/db", { instances: 1 });
  await marathon.settle();
  const move = await stopped();
  expect(hosts()).toEqual([]);
  await commit(move);
  await marathon.advance(6);
  expect((await listed()).filter(({ status }) => status === "in-use")).toMatchObject([{ instanceId: move.id }]);
});

it.each([false, true])("deleting the app destroys both copies (committed: %s)", async (isCommitted) => {
  const move = await stopped();
  marathon.mesos.agents.clear();
  if (isCommitted) await commit(move);
  await marathon.ok("DELETE", "/v2/apps/shop/db");
  await marathon.settle();
  marathon.mesos.agents.add("agent-1").add("agent-2");
  await marathon.advance(2);
  expect(marathon.mesos.volumeIds).toEqual([]);
});

it("the target of a running move cannot be released", async () => {
  const { id } = await stopped();
  expect((await marathon.call("DELETE", `/v2/persistent-volumes/${id}`)).status).toBe(409);
});

it.each([
  [404, { instanceId: "none", hosts: [] }],
  [422, { hosts: "agent-1" }],
])("a request for a move is rejected with %d", async (status, body) => {
  expect((await marathon.call("POST", "/v2/volume-moves", body)).status).toBe(status);
});

it("an unreachable task restarts when a new agent on its slave offers its volume", async () => {
  marathon.mesos.update(task, "TASK_UNREACHABLE");
  marathon.mesos.agents.delete(source.host);
  await marathon.advance(5);
  for (const reservation of marathon.mesos.reservations) reservation.agentId = "agent-3";
  marathon.mesos.agents.add("agent-3");
  await marathon.advance(4);
  expect([hosts(), marathon.mesos.volumeIds]).toEqual([["agent-3"], source.persistenceIds]);
});

it("a released volume is destroyed when its agent returns much later", async () => {
  marathon.mesos.agents.clear();
  await marathon.ok("DELETE", "/v2/apps/shop/db");
  await marathon.settle();
  await marathon.advance(300);
  marathon.mesos.agents.add(source.host);
  await marathon.advance(2);
  expect(marathon.mesos.volumeIds).toEqual([]);
});
