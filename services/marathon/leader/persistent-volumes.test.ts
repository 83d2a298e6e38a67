import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";
import type { SimulatedTask } from "../test/simulated-mesos";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));

const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 16 } }] };
const app = { id: "/shop/db", cmd: "serve", role: "shop", container };

let marathon: SimulatedMarathon;
let task: SimulatedTask;
let volume: string;
let instanceId: string;
beforeEach(async () => {
  marathon = await SimulatedMarathon.start({ MARATHON_MESOS_ROLE: "default" });
  await marathon.ok("POST", "/v2/apps", app);
  await marathon.settle();
  task = marathon.mesos.live[0] as SimulatedTask;
  volume = marathon.mesos.volumeIds[0] as string;
  instanceId = task.id.replace("._app.1", "");
});
afterEach(() => marathon.close());

const listed = async () => (await marathon.ok("GET", "/v2/persistent-volumes")).volumes;
const release = () => marathon.call("DELETE", `/v2/persistent-volumes/${instanceId}`);

/** What restoring an older backup does: Marathon no longer knows the app or its instance. */
async function forgetEverything(): Promise<void> {
  const { nodes } = marathon.zookeeper;
  for (const path of nodes.keys()) if (/^\/state\/(apps|instances|history)\/./.test(path)) nodes.delete(path);
  await marathon.failOver();
  await marathon.settle();
}

it.each([
  ["deleting the app", "/v2/apps/shop/db"],
  ["deleting its group", "/v2/groups/shop"],
  ["wiping its task", "/v2/apps/shop/db/tasks?wipe=true"],
])("%s destroys the volume, even if the leader fails before the volume is offered", async (_, path) => {
  marathon.mesos.agents.clear();
  await marathon.ok("DELETE", path);
  await marathon.settle();
  await marathon.failOver();
  await marathon.advance(1);
  expect(await listed()).toMatchObject([{ instanceId, status: "releasing" }]);
  marathon.mesos.agents.add(task.agentId);
  await marathon.settle();
  expect(marathon.mesos.volumeIds).not.toContain(volume);
  expect([...marathon.zookeeper.nodes.keys()].filter((node) => node.includes(instanceId))).toEqual([]);
});

it("deleting an app that is scaled to zero destroys its idle volume", async () => {
  await marathon.ok("PUT", "/v2/apps/shop/db", { instances: 0 });
  await marathon.settle();
  expect(await listed()).toMatchObject([{ instanceId, status: "idle" }]);
  await marathon.ok("DELETE", "/v2/apps/shop/db");
  await marathon.settle();
  expect([marathon.mesos.volumeIds, await listed()]).toEqual([[], []]);
});

it("an unknown volume is kept and reported once when its app is deployed again", async () => {
  await forgetEverything();
  const warn = vi.spyOn(marathon.log, "warn");
  await marathon.ok("POST", "/v2/apps", app);
  await marathon.settle();
  await marathon.ok("POST", "/v2/apps/shop/db/restart");
  await marathon.settle();
  expect(marathon.mesos.volumeIds).toContain(volume);
  expect(warn.mock.calls.filter(([fields]) => JSON.stringify(fields).includes(volume))).toHaveLength(1);
  expect((await listed()).map(({ status }: { status: string }) => status).sort()).toEqual(["in-use", "unknown"]);
});

it("an unknown volume is listed and can be released, although no app has its role", async () => {
  await forgetEverything();
  const { agentId } = task;
  expect(await listed()).toMatchObject([
    { instanceId, appId: app.id, role: "shop", agentId, host: agentId, persistenceIds: [volume], status: "unknown" },
  ]);
  expect(await release()).toMatchObject({ status: 202, body: { volume: { status: "releasing" } } });
  await marathon.settle();
  expect([marathon.mesos.volumeIds, await listed(), (await release()).status]).toEqual([[], [], 404]);
});

it("a group update that leaves the app out keeps the volume", async () => {
  await marathon.ok("PUT", "/v2/groups/shop", { apps: [{ id: "web", cmd: "serve", role: "shop" }] });
  await marathon.settle();
  await marathon.ok("POST", "/v2/apps/shop/web/restart");
  await marathon.settle();
  expect(marathon.mesos.volumeIds).toEqual([volume]);
});

it("a deletion that was rolled back does not count as a request later", async () => {
  const { deploymentId } = await marathon.ok("DELETE", "/v2/apps/shop/db");
  await marathon.advance(1);
  await marathon.ok("DELETE", `/v2/deployments/${deploymentId}`);
  await marathon.settle();
  await marathon.ok("PUT", "/v2/groups/shop", { apps: [{ id: "web", cmd: "serve", role: "shop" }] });
  await marathon.settle();
  expect(await listed()).toMatchObject([{ persistenceIds: [volume], status: "unknown" }]);
});

it("a task finds its volume again after its app has changed its role", async () => {
  await marathon.ok("PUT", "/v2/groups/shop", { apps: [{ ...app, role: "default" }] });
  await marathon.settle();
  await marathon.failOver();
  await marathon.ok("DELETE", "/v2/apps/shop/db/tasks");
  await marathon.settle();
  expect(await listed()).toMatchObject([{ persistenceIds: [volume], role: "shop", status: "in-use" }]);
});

it("a volume that its app uses cannot be released", async () => {
  expect(await release()).toMatchObject({ status: 409, body: { message: expect.stringContaining("wipe=true") } });
  await marathon.settle();
  expect(await listed()).toMatchObject([{ persistenceIds: [volume], status: "in-use" }]);
});

it("the empty volume of a first launch that Mesos rejects is destroyed", async () => {
  marathon.mesos.onLaunch = (launched) => queueMicrotask(() => marathon.mesos.update(launched, "TASK_ERROR"));
  await marathon.ok("POST", "/v2/apps", { ...app, id: "/shop/broken", backoffSeconds: 100 });
  await marathon.advance(5);
  expect([marathon.mesos.tasks.length, marathon.mesos.volumeIds]).toEqual([2, [volume]]);
});
