import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { backupLockPath } from "./journal";
import { exceeds, lossesOf, wasInterrupted } from "./plan";
import { changesIn, SimulatedCluster } from "./test/simulated-cluster";
import type { RestoreSource } from "./types";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));

const external = { name: "pgdata", provider: "dvdi", options: { "dvdi/driver": "rexray" } };
const database = {
  id: "/db",
  cpus: 0.1,
  container: { docker: { image: "postgres" }, volumes: [{ containerPath: "/data", mode: "RW", external }] },
};
const web = { id: "/web", cpus: 0.1, container: { docker: { image: "docker.marathon.mesos:5000/web" } } };
const dump = {
  name: "dump",
  schedule: "0 3 * * *",
  container: {
    image: "postgres",
    volumes: [{ containerPath: "/data", external: { name: "pgdata", provider: "rexray" } }],
  },
};

let cluster: SimulatedCluster;
let backup: RestoreSource;
beforeEach(async () => {
  cluster = await SimulatedCluster.start("old key");
  await cluster.deploy(database, web);
  await cluster.chronos.post(dump);
  cluster.volumes.set("pgdata", "saved rows");
  backup = await cluster.backUp();
  cluster.volumes.set("pgdata", "newer rows");
});
afterEach(() => cluster.close());

async function replaceCluster(): Promise<void> {
  await cluster.close();
  cluster = await SimulatedCluster.start("new key");
}

/** Restores until `isLast` accepts an event. @returns whether that happened */
function interrupt(isLast: (what: string) => boolean, selection = {}): Promise<boolean> {
  cluster.onChange = (what) => {
    if (isLast(what)) throw new Error("interrupted");
  };
  return cluster
    .restore(backup, selection)
    .then(
      () => false,
      (error: Error) => (error.message === "interrupted" ? true : Promise.reject(error)),
    )
    .finally(() => {
      cluster.onChange = () => {};
    });
}

it("a volume with newer data is kept unless it is named", async () => {
  const tasks = cluster.tasks();
  const { blockVolumes } = await cluster.restore(backup);
  expect(blockVolumes).toMatchObject([
    { action: "keep", notes: [expect.stringContaining("--delete-data volume:pgdata")] },
  ]);
  expect(cluster.volumes.get("pgdata")).toBe("newer rows");
  expect(cluster.tasks()).toEqual(tasks);
  expect(changesIn(await cluster.plan(backup, { deleteData: ["volume:pgdata"] }))).toMatchObject({
    "volume:pgdata": "replace",
  });
});

it("one volume is restored while its app and job are stopped, and nothing else is touched", async () => {
  await cluster.deploy({ ...database, env: { EDITED: "later" } });
  const others = cluster.tasks("web");
  const disabled: unknown[] = [];
  cluster.onChange = (what) =>
    void (what === "during volume pgdata" && disabled.push(cluster.chronos.job("dump").disabled));

  const plan = await cluster.restore(backup, { volumes: ["pgdata"] });

  expect(changesIn(plan)).toEqual({ "volume:pgdata": "replace" });
  expect(lossesOf(plan)).toMatchObject([{ name: "volume:pgdata" }]);
  expect(cluster.volumes.get("pgdata")).toBe("saved rows");
  expect([...disabled, cluster.chronos.job("dump").disabled]).toEqual([true, false]);
  expect((await cluster.marathon.ok("GET", "/v2/apps/db")).app).toMatchObject({
    env: { EDITED: "later" },
    tasksRunning: 1,
  });
  expect(cluster.tasks("web")).toEqual(others);
});

it("in a new cluster, images and volumes are back before any app starts", async () => {
  await replaceCluster();
  const events: string[] = [];
  cluster.onChange = (what) => void (/^after .*volume/.test(what) && events.push(what));
  cluster.marathon.mesos.onLaunch = () => void events.push("launch");
  expect(lossesOf(await cluster.restore(backup))).toEqual([]);
  expect(events).toEqual(["after shared volume", "after volume pgdata", "launch", "launch"]);
});

it("one app brings its missing volume along, and points out where its image is", async () => {
  await replaceCluster();
  expect(changesIn(await cluster.plan(backup, { apps: ["/db"] }))).toEqual({
    "volume:pgdata": "create",
    "app:/db": "create",
  });
  expect(await cluster.plan(backup, { apps: ["/web"] })).toMatchObject({
    blockVolumes: [],
    sharedVolume: { action: "keep" },
  });
});

it("a volume that an app of a new cluster has initialized needs a decision", async () => {
  await replaceCluster();
  const approved = await cluster.plan(backup);
  expect(exceeds(await cluster.plan(backup), approved)).toBe(false);
  cluster.volumes.set("pgdata", "empty database");
  expect(exceeds(await cluster.plan(backup), approved)).toBe(true);
  expect(lossesOf(await cluster.plan(backup))).toMatchObject([{ name: "volume:pgdata" }]);
  expect((await cluster.plan(backup, { skip: ["volume:pgdata"] })).blockVolumes).toEqual([]);
});

it("a restore that is interrupted at any point finishes when it is run again", async () => {
  let interruptions = 0;
  for (let isInterrupted = true; isInterrupted; interruptions++) {
    await replaceCluster();
    await cluster.deploy(database);
    await cluster.chronos.post(dump);
    cluster.volumes.set("pgdata", "empty database");
    let events = 0;
    isInterrupted = await interrupt(() => events++ === interruptions);
    if (isInterrupted) {
      // Rows written since the volume was finished must survive.
      const isFinished = "pgdata" in (await cluster.plan(backup)).journal.restored;
      if (isFinished) cluster.volumes.set("pgdata", "saved rows and more");
      await cluster.restore(backup);
      expect(cluster.volumes.get("pgdata")).toBe(isFinished ? "saved rows and more" : "saved rows");
    }
    expect(
      cluster
        .tasks()
        .map((id) => id.split(".")[0])
        .sort(),
    ).toEqual(["db", "web"]);
    expect(cluster.chronos.job("dump").disabled).toBe(false);
    expect(wasInterrupted(await cluster.plan(backup))).toBe(false);
  }
  expect(interruptions).toBeGreaterThan(15);
});

it("no other restore starts an app on a half-written volume", async () => {
  expect(await interrupt((what) => what === "during volume pgdata", { volumes: ["pgdata"] })).toBe(true);
  await expect(cluster.plan(backup, { apps: ["/web"] })).rejects.toThrow("left volume:pgdata incomplete");
  expect(lossesOf(await cluster.plan(backup))).toEqual([]);
  await cluster.restore(backup, { skip: ["volume:pgdata"] });
  expect(cluster.tasks("db")).toHaveLength(1);
});

const blocksBackups = () => cluster.zookeeper.nodes.has("/drover/restore");

it("a half-written volume has to be named again for another backup, or after its app has run", async () => {
  await interrupt((what) => what === "during volume pgdata", { volumes: ["pgdata"] });
  const other = { ...backup, manifest: { ...backup.manifest, id: "other" } };
  expect(lossesOf(await cluster.plan(other))).toMatchObject([{ name: "volume:pgdata" }]);
  await cluster.deploy(database);
  expect(lossesOf(await cluster.plan(backup))).toMatchObject([{ name: "volume:pgdata" }]);
});

it("a volume that cannot be written stays intact and protected, and its app and job run again", async () => {
  cluster.volumeProblem = "it is too small";
  await expect(cluster.restore(backup, { volumes: ["pgdata"] })).rejects.toThrow("not changed: it is too small");
  expect(blocksBackups()).toBe(false);
  expect(cluster.chronos.job("dump").disabled).toBe(false);
  await cluster.marathon.settle();
  expect(cluster.tasks("db")).toHaveLength(1);
  cluster.volumeProblem = undefined;
  await cluster.restore(backup);
  expect(cluster.volumes.get("pgdata")).toBe("newer rows");
});

it("a volume that was empty in the plan is not overwritten once it has data", async () => {
  await replaceCluster();
  cluster.onChange = (what) => void (what === "after shared volume" && cluster.volumes.set("pgdata", "new rows"));
  await expect(cluster.restore(backup)).rejects.toThrow("it is no longer empty");
  expect(cluster.volumes.get("pgdata")).toBe("new rows");
});

it("a restore waits for a running backup, and blocks new ones except while it waits for its apps", async () => {
  await replaceCluster();
  await cluster.zookeeper.mkdirp(backupLockPath);
  const { nodes } = cluster.zookeeper;
  let checks = 0;
  cluster.zookeeper.exists = async (path) => {
    if (path === backupLockPath && ++checks === 3) nodes.delete(path);
    return nodes.has(path);
  };
  const [whileChanging, whileWaiting] = [new Set<boolean>(), new Set<boolean>()];
  cluster.onChange = () => void whileChanging.add(blocksBackups() && !nodes.has(backupLockPath));
  cluster.marathon.mesos.onLaunch = () => void whileWaiting.add(blocksBackups());
  await cluster.restore(backup);
  expect([[...whileChanging], [...whileWaiting]]).toEqual([[true], [false]]);
});
