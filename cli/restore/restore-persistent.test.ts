import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { lossesOf, wasInterrupted } from "./plan";
import { changesIn, SimulatedCluster } from "./test/simulated-cluster";
import type { RestoreSource } from "./types";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));

const container = { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 16 } }] };
const database = { id: "/shop/db", cmd: "serve", cpus: 0.1, role: "shop", instances: 2, container };

let cluster: SimulatedCluster;
let backup: RestoreSource;
/** What each task found on its volume when it was launched. */
let found: (string | undefined)[];

const volumeOf = (taskId: string): string => {
  const { resources = [] } = cluster.marathon.mesos.tasks.find(({ id }) => id === taskId)?.info ?? {};
  return resources.flatMap(({ disk }) => disk?.persistence?.id ?? [])[0] ?? "";
};
const write = (text: string) => {
  for (const [index, id] of cluster.tasks().entries()) cluster.persistent.set(volumeOf(id), `${text} ${index + 1}`);
};
const served = () => cluster.tasks().map((id) => cluster.persistent.get(volumeOf(id)));

async function start(key: string): Promise<void> {
  cluster = await SimulatedCluster.start(key);
  found = [];
  cluster.marathon.mesos.onLaunch = ({ info }) =>
    found.push(cluster.persistent.get(info.resources.flatMap(({ disk }) => disk?.persistence?.id ?? [])[0] ?? ""));
}

async function replaceCluster(): Promise<void> {
  await cluster.close();
  await start("new key");
}

beforeEach(async () => {
  await start("old key");
  await cluster.deploy(database);
  write("saved");
  backup = await cluster.backUp();
  write("newer");
});
afterEach(() => cluster.close());

it("each instance of a rebuilt cluster has its own data when it first runs, on separate slaves", async () => {
  await replaceCluster();
  const plan = await cluster.restore(backup);
  expect(changesIn(plan)).toMatchObject({ "persistent:/shop/db": "create", "app:/shop/db": "create" });
  expect(lossesOf(plan)).toEqual([]);
  expect(found.sort()).toEqual(["saved 1", "saved 2"]);
  expect(new Set(cluster.marathon.mesos.live.map(({ agentId }) => agentId)).size).toBe(2);
});

it("a declared app that is missing gets its data and its former service port", async () => {
  const [saved] = backup.definitions.apps;
  Object.assign(saved ?? {}, { portDefinitions: [{ port: 10_777, protocol: "tcp" }] });
  await replaceCluster();
  const added = { id: "/shop/new", cmd: "serve", cpus: 0.1, instances: 0 };
  const job = { name: "report", command: "true", schedule: "0 3 * * *" };
  cluster.declared = { groups: [], apps: [{ ...database, cmd: "declared" }, added], pods: [], jobs: [job] };
  await cluster.restore(backup);
  expect(found.sort()).toEqual(["saved 1", "saved 2"]);
  expect(await cluster.definitions()).toMatchObject({
    apps: [{ cmd: "declared", role: "shop", instances: 2, portDefinitions: [{ port: 10_777 }] }, { id: "/shop/new" }],
    jobs: [{ name: "report" }],
  });
});

it("newer data in the same cluster stays unless it is named", async () => {
  const tasks = cluster.tasks();
  expect((await cluster.restore(backup)).persistentVolumes).toMatchObject([{ action: "keep" }]);
  expect([cluster.tasks(), served().sort()]).toEqual([tasks, ["newer 1", "newer 2"]]);

  await cluster.restore(backup, { deleteData: ["app:/shop/db"] });
  await cluster.marathon.advance(10);
  expect(served().sort()).toEqual(["saved 1", "saved 2"]);
  expect(cluster.marathon.mesos.volumeIds).toHaveLength(2);
});

it("the loss names the instances that the backup lacks", async () => {
  await cluster.deploy({ ...database, instances: 3 });
  const [loss] = lossesOf(await cluster.plan(backup, { deleteData: ["app:/shop/db"] }));
  expect(loss?.what).toContain("lacks the data of 1 more instance");
});

it("an app that already runs in another cluster needs permission, or can be skipped", async () => {
  await replaceCluster();
  await cluster.deploy(database);
  expect(lossesOf(await cluster.plan(backup))).toMatchObject([{ name: "app:/shop/db" }]);
  expect(lossesOf(await cluster.plan(backup, { skip: ["persistent:/shop/db"] }))).toEqual([]);
  await expect(cluster.plan(backup, { skip: ["persistent:/shop/bd"] })).rejects.toThrow("persistent:/shop/db?");
});

it.each([1, 2])("instance %i was idle, so the other one starts, and both keep their data", async (idle) => {
  const volumes = backup.manifest.persistentVolumes ?? [];
  Object.assign(volumes.find(({ file }) => file === `saved ${idle}`) ?? {}, { idle: true });
  Object.assign(backup.definitions.apps[0] ?? {}, { instances: 1 });
  await replaceCluster();
  // The first offers are for the idle instance's slave.
  cluster.onChange = (what) => {
    const { mesos } = cluster.marathon;
    if (!what.startsWith(`after persistent volume saved ${idle}`)) return;
    const order = mesos.reservations.map(({ agentId }) => agentId).reverse();
    mesos.agents.clear();
    for (const id of order) mesos.agents.add(id);
    mesos.reservations.reverse();
  };
  await cluster.restore(backup);
  expect(found).toEqual([`saved ${3 - idle}`]);
  await cluster.deploy(database);
  expect(served().sort()).toEqual(["saved 1", "saved 2"]);
});

it.each([
  "after PUT /v2/apps",
  "after POST /v2/persistent-volumes undefined",
  "after persistent volume saved 1",
  "after persistent volume saved 2",
])("a restore that is interrupted %s starts no task without its data", async (point) => {
  await replaceCluster();
  cluster.declared = { groups: [], apps: [database], pods: [], jobs: [] };
  cluster.onChange = (what) => {
    if (what.startsWith(point)) throw new Error("interrupted");
  };
  await expect(cluster.restore(backup)).rejects.toThrow("interrupted");
  cluster.onChange = () => {};
  await cluster.marathon.advance(20);
  await cluster.marathon.failOver();
  expect(found).toEqual([]);

  expect(lossesOf(await cluster.restore(backup))).toEqual([]);
  expect(found.sort()).toEqual(["saved 1", "saved 2"]);
  expect(wasInterrupted(await cluster.plan(backup))).toBe(false);
});

it("volumes that no slave has room for fail the restore with the reason, and can be left out", async () => {
  await replaceCluster();
  Object.assign(backup.definitions.apps[0] ?? {}, { constraints: [["hostname", "IS", "agent-9"]] });
  await expect(cluster.restore(backup)).rejects.toThrow(/no slave .*constraints.*--skip persistent:\/shop\/db/);
  await expect(cluster.plan(backup, { sharedVolume: true })).rejects.toThrow("restore it with --app /shop/db");
  expect((await cluster.plan(backup, { skip: ["persistent:/shop/db"] })).persistentVolumes).toEqual([]);
});

it("Marathon creates idle volumes only for a suspended app that has some", async () => {
  const status = async (appId: string) =>
    (await cluster.marathon.call("POST", "/v2/persistent-volumes", { appId, count: 3 })).status;
  await cluster.deploy({ id: "/web", cmd: "serve", instances: 0 });
  expect([await status("/shop/db"), await status("/web"), await status("/none")]).toEqual([409, 409, 404]);
});
