import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));

const unplaceable = [["hostname", "CLUSTER", "nowhere"]];

let marathon: SimulatedMarathon;
beforeEach(async () => {
  marathon = await SimulatedMarathon.start({ MARATHON_ZK_MAX_VERSIONS: "3" });
  await marathon.ok("PUT", "/v2/apps", [
    { id: "/stuck", cmd: "first" },
    { id: "/busy", cmd: "first", instances: 0 },
  ]);
  await marathon.settle();
});
afterEach(() => marathon.close());

const appOf = async (id: string) => (await marathon.ok("GET", `/v2/apps/${id}`)).app;

/** Updates an app 10 times. @returns the number of nodes in ZooKeeper afterwards */
async function update(id: string, more: object = {}): Promise<number> {
  for (let count = 0; count < 10; count++) {
    await marathon.ok("PUT", `/v2/apps/${id}?force=true`, { cmd: `update ${Date.now()}`, ...more });
    await marathon.advance(1);
  }
  return marathon.zookeeper.nodes.size;
}

function loseVersion(id: string, version: string): void {
  const { nodes } = marathon.zookeeper;
  expect(nodes.delete([...nodes.keys()].find((path) => path.endsWith(`%2F${id}/${version}`)) ?? "")).toBe(true);
}

it("history stays bounded while a deployment is stuck, and the next leader can roll it back", async () => {
  const [before, [task]] = [await appOf("stuck"), marathon.mesos.live];
  const { deploymentId } = await marathon.ok("PUT", "/v2/apps", [
    { id: "/stuck", constraints: unplaceable },
    { id: "/new/app", cmd: "x", constraints: unplaceable },
  ]);
  expect(await update("busy")).toBe(await update("busy"));
  await marathon.failOver();
  await marathon.ok("DELETE", `/v2/deployments/${deploymentId}`);
  await marathon.settle();
  expect(await appOf("stuck")).toEqual(before);
  expect(marathon.mesos.live).toEqual([task]);
  expect((await marathon.call("GET", "/v2/groups/new")).status).toBe(404);
  expect(marathon.leader.store.history).toHaveLength(3);
});

it("history stays bounded under forced deployments that never finish, and keeps the running task's version", async () => {
  const { version } = await appOf("stuck");
  expect(await update("stuck", { constraints: unplaceable })).toBe(await update("stuck"));
  expect(await marathon.ok("GET", `/v2/apps/stuck/versions/${version}`)).toMatchObject({ cmd: "first" });
});

it("a group version is not offered once the changes after it are dropped", async () => {
  const { version } = await marathon.ok("PUT", "/v2/apps/stuck", { constraints: unplaceable });
  await update("busy");
  await marathon.failOver();
  const versions = await marathon.ok("GET", "/v2/groups/versions");
  expect([versions.length, versions.includes(version)]).toEqual([3, false]);
  expect((await marathon.call("PUT", "/v2/groups?force=true", { version })).status).toBe(422);
});

it.each(["running", "finished"])(
  "an app whose %s deployment names a missing version keeps its newest one",
  async (state) => {
    const before = await appOf("stuck");
    const { version } = await marathon.ok("PUT", "/v2/apps/stuck", { cmd: "second" });
    if (state === "finished") await marathon.settle();
    loseVersion("stuck", version);
    const warn = vi.spyOn(marathon.log, "warn");
    await marathon.failOver();
    await marathon.settle();
    expect(await appOf("stuck")).toMatchObject({ cmd: "first", version: before.version, tasksRunning: 1 });
    if (state === "running") expect(marathon.mesos.tasks).toHaveLength(1);
    expect(warn).toHaveBeenCalledWith({ app: "/stuck", missing: version, using: before.version }, expect.any(String));
  },
);

it("rolling back to a missing version does not remove the app", async () => {
  const { version } = await marathon.ok("PUT", "/v2/apps/stuck", { cmd: "second" });
  await marathon.settle();
  const { deploymentId } = await marathon.ok("PUT", "/v2/apps/stuck", { constraints: unplaceable });
  loseVersion("stuck", version);
  await marathon.failOver();
  const { apps } = await marathon.ok("GET", `/v2/groups/versions/${version}`);
  expect(apps.find(({ id }: { id: string }) => id === "/stuck")).toMatchObject({ cmd: "first" });
  await marathon.ok("DELETE", `/v2/deployments/${deploymentId}`);
  expect(await appOf("stuck")).toMatchObject({ cmd: "first" });
});

it("data without a format version loads, and gets one", async () => {
  await marathon.zookeeper.set("/state", Buffer.alloc(0));
  await marathon.failOver();
  expect(await appOf("stuck")).toMatchObject({ cmd: "first" });
  expect(String((await marathon.zookeeper.get("/state")).data)).toBe('{"formatVersion":1}');
});

it.each([
  ['{"formatVersion":2}', "format version 2"],
  ["something else", "an unreadable format version"],
])("data marked %s is rejected by name and left unchanged", async (marker, found) => {
  await marathon.zookeeper.set("/state", Buffer.from(marker));
  marathon.zookeeper.nodes.delete("/state/groups/%2F");
  const before = new Map(marathon.zookeeper.nodes);
  await expect(marathon.failOver()).rejects.toThrow(`Marathon's data in ZooKeeper at /state: it has ${found}`);
  expect(marathon.zookeeper.nodes).toEqual(before);
});
