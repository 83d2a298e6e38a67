import { backupBlocker } from "@drover/lib/backup/blocker";
import type { ReportedSnapshot } from "@drover/lib/volume-report";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { MemoryZookeeper } from "../../services/marathon/test/memory-zookeeper";
import { ServiceUnavailableError } from "../cluster/api";
import { backupLockPath, emptyJournal, zookeeperJournal } from "../restore/journal";
import { SimulatedCluster } from "../test/simulated-cluster";
import type { VolumeCluster } from "./pause";
import { planCheck, planRemoval, planRestore } from "./repair";

vi.mock("@drover/lib/mesos/scheduler", () => import("../../services/marathon/test/simulated-mesos"));
// Each poll advances the simulation instead of waiting.
vi.mock("node:timers/promises", () => ({ setTimeout: () => tick() }));

let simulated: SimulatedCluster;
let zookeeper: MemoryZookeeper;
let cluster: VolumeCluster;
/** The content of each volume and snapshot is one string. */
let volumes: Map<string, string>;
let snapshots: Map<string, string>;
/** Called before each operation on the storage. */
let before: (operation: string) => unknown;
let hasForeignUser: boolean;

async function tick(): Promise<void> {
  const { mesos } = simulated.marathon;
  for (const task of mesos.inState("TASK_KILLING")) mesos.update(task, "TASK_KILLED");
  await simulated.marathon.advance(1);
}

const isInUse = (name: string): boolean =>
  hasForeignUser ||
  simulated.marathon.mesos.live.some(({ info }) => JSON.stringify(info.container ?? "").includes(name));

async function unused(operation: string, name: string): Promise<void> {
  await before(`${operation} ${name}`);
  if (isInUse(name) && name !== "copy") throw new Error(`${name} is in use`);
}

const storage: VolumeCluster["storage"] = {
  inventory: async () => ({
    volumes: [...volumes.keys()].map((name) => {
      const holder = isInUse(name) ? { slave: "slave-001", since: "" } : undefined;
      return { name, sizeGb: name === "small" ? 1 : 2, fs: "ext4", encrypted: false, holder };
    }),
    snapshots: [...snapshots.keys()].map((name) => ({ name, volume: "pgdata", sizeGb: 2 })),
    ...{ temporaryVolumes: [], leftovers: [], slaves: [] },
  }),
  async snapshot(volume, name) {
    await unused("snapshot", volume);
    snapshots.set(name, volumes.get(volume) ?? "");
    return "";
  },
  async fsck(volume) {
    await unused("fsck", volume);
    volumes.set(volume, "repaired");
    return "";
  },
  assertMounts: (volume) => unused("mount", volume),
  createFrom: async ({ name }, volume) => void volumes.set(volume, snapshots.get(name) ?? ""),
  async withCopyOf<T>(snapshot: ReportedSnapshot, _beside: unknown, work: (copy: string) => Promise<T>) {
    await storage.createFrom(snapshot, "copy");
    return work("copy").finally(() => volumes.delete("copy"));
  },
  async replaceFiles(volume, copy) {
    volumes.set(volume, "half");
    await unused("replace", volume);
    volumes.set(volume, volumes.get(copy) ?? "");
  },
  remove: async (volume) => void volumes.delete(volume),
  discardCopies: async () => {},
};

const external = { name: "pgdata", provider: "dvdi", options: { "dvdi/driver": "rexray" } };
const db = {
  ...{ id: "/db", cpus: 0.1, upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 } },
  container: { type: "DOCKER", docker: { image: "db" }, volumes: [{ containerPath: "/data", mode: "RW", external }] },
};
const job = (name: string, disabled: boolean) => ({
  ...{ name, command: "true", schedule: "R/2999-01-01T00:00:00Z/P1D", disabled },
  container: {
    type: "DOCKER",
    image: "db",
    parameters: [
      { key: "volume-driver", value: "rexray" },
      { key: "volume", value: "pgdata:/data" },
    ],
  },
});

beforeEach(async () => {
  simulated = await SimulatedCluster.start();
  zookeeper = new MemoryZookeeper();
  const journal = zookeeperJournal((work) => work(zookeeper.client));
  cluster = { api: simulated.api as unknown as VolumeCluster["api"], storage, journal, timeoutSeconds: 60 };
  volumes = new Map([["pgdata", "new"]]);
  snapshots = new Map([["monday", "old"]]);
  before = () => {};
  hasForeignUser = false;
  await simulated.marathon.ok("PUT", "/v2/apps", [db, { id: "/web", cmd: "serve", cpus: 0.1 }]);
  await simulated.marathon.settle();
  await simulated.chronos.post(job("vacuum", false), job("off", true));
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
});
afterEach(() => vi.restoreAllMocks());

const tasks = (app: string): string[] =>
  simulated.marathon.mesos.live.map(({ id }) => id).filter((id) => id.startsWith(app));
const state = () => ({
  db: tasks("db").length,
  disabled: ["vacuum", "off"].filter((name) => simulated.chronos.job(name).disabled),
  blocksBackups: zookeeper.nodes.has("/drover/restore"),
});
const running = { db: 1, disabled: ["off"], blocksBackups: false };
const stopped = { db: 0, disabled: ["vacuum", "off"], blocksBackups: true };

const restore = async (to?: string) => (await planRestore(cluster, "monday", to)).run();
const check = async () => (await planCheck(cluster, "pgdata", true)).run();
const failAt = (step: string): void => {
  before = (operation) => (operation === step ? Promise.reject(new Error("it broke")) : undefined);
};

it("a restore shows its steps, stops only the volume's users meanwhile, and keeps the replaced data", async () => {
  const web = tasks("web");
  const work = await planRestore(cluster, "monday");
  expect(work).toMatchObject({
    needsConsent: true,
    steps: [
      "stop the app db and the job vacuum",
      expect.stringMatching(/^keep the present data of pgdata as the snapshot pgdata-replaced-\d{8}-/),
      "replace the files of pgdata with those of the snapshot monday",
      "start the app db and the job vacuum again",
    ],
  });
  expect([state(), snapshots.size]).toEqual([running, 1]);
  const during: object[] = [];
  before = (operation) => operation === "replace pgdata" && during.push(state());
  expect(await work.run()).toEqual([]);
  expect(during).toEqual([stopped]);
  expect([...volumes]).toEqual([["pgdata", "old"]]);
  expect([...snapshots.values()]).toEqual(["old", "new"]);
  expect([state(), tasks("web")]).toEqual([running, web]);
});

it.each(["mount copy", "snapshot pgdata", "mount pgdata"])(
  "a failure of `%s` leaves the app on its data",
  async (step) => {
    failAt(step);
    await expect(restore()).rejects.toThrow("it broke");
    await simulated.marathon.settle();
    expect([state(), [...volumes]]).toEqual([running, [["pgdata", "new"]]]);
  },
);

it("no app starts on half a copy, not even after a check, and the next restore finishes it", async () => {
  failAt("replace pgdata");
  await expect(restore()).rejects.toThrow("pgdata is incomplete");
  expect(state()).toEqual(stopped);
  const finish = "drover volumes restore monday --to pgdata -e test";
  await expect((await planCheck(cluster, "pgdata", false)).run()).rejects.toThrow(finish);
  expect(await backupBlocker(zookeeper.client)).toContain(finish);
  expect(state()).toEqual(stopped);
  before = () => {};
  await restore();
  expect([state(), volumes.get("pgdata"), [...snapshots.values()]]).toEqual([running, "old", ["old", "new"]]);
});

it("starts the users that a killed command has stopped", async () => {
  await new Promise((killed, reject) => {
    before = (operation) => operation === "fsck pgdata" && new Promise(() => killed(undefined));
    check().catch(reject);
  });
  expect(state()).toEqual(stopped);
  expect(await backupBlocker(zookeeper.client)).toContain("drover volumes check pgdata -e test");
  before = () => {};
  await check();
  expect([state(), volumes.get("pgdata"), [...snapshots.values()].at(1)]).toEqual([running, "repaired", "new"]);
});

it("starts the users again although Chronos is unavailable for a moment", async () => {
  before = () => vi.spyOn(cluster.api, "request").mockRejectedValueOnce(new ServiceUnavailableError("no leader"));
  await check();
  expect(state()).toEqual(running);
});

it("leaves a suspended app suspended", async () => {
  await simulated.marathon.ok("PUT", "/v2/apps/db", { instances: 0 });
  await restore();
  expect([state(), volumes.get("pgdata")]).toEqual([{ ...running, db: 0 }, "old"]);
});

it("keeps the journal of an interrupted `drover restore`", async () => {
  const journal = { ...emptyJournal(), backup: "b", incomplete: { other: "b" }, stoppedApps: { "/web": 1 } };
  await cluster.journal.write(journal);
  await restore();
  expect([await cluster.journal.read(), tasks("db").length]).toEqual([journal, 1]);
});

it.each([
  ["a running backup", () => zookeeper.client.mkdirp(backupLockPath), "a backup is still running"],
  ["another container", () => (hasForeignUser = true), "still in use on slave-001"],
])("changes nothing while %s uses the volume", async (_what, start, message) => {
  await start();
  await expect(restore()).rejects.toThrow(message);
  await simulated.marathon.settle();
  expect([state(), volumes.get("pgdata"), snapshots.size]).toEqual([running, "new", 1]);
});

it("creates a missing volume, and stops nothing for it", async () => {
  const task = tasks("db");
  await restore("second");
  expect([Object.fromEntries(volumes), tasks("db")]).toEqual([{ pgdata: "new", second: "old" }, task]);
});

it("does not remove the volume of a suspended app or a disabled job", async () => {
  await simulated.marathon.ok("PUT", "/v2/apps/db", { instances: 0 });
  await expect(planRemoval(cluster, "pgdata")).rejects.toThrow(/used by the app db, .*the job off/);
});

it.each([true, false])("removing an incomplete volume allows backups again (it exists: %s)", async (exists) => {
  failAt("replace pgdata");
  await expect(restore()).rejects.toThrow("pgdata is incomplete");
  await simulated.marathon.ok("DELETE", "/v2/apps/db");
  for (const name of ["vacuum", "off"]) await simulated.chronos.actions.remove(name);
  if (!exists) volumes.clear();
  await (await planRemoval(cluster, "pgdata")).run();
  expect([volumes.size, await backupBlocker(zookeeper.client)]).toEqual([0, undefined]);
});

it("recreating an incomplete volume that was deleted starts its users", async () => {
  failAt("replace pgdata");
  await expect(restore()).rejects.toThrow("pgdata is incomplete");
  volumes.clear();
  await restore();
  expect([state(), volumes.get("pgdata")]).toEqual([running, "old"]);
});

it("rejects a volume that is smaller than the snapshot, and unknown names", async () => {
  volumes.set("small", "");
  await expect(restore("small")).rejects.toThrow("drover volumes grow small 2");
  await expect(planRestore(cluster, "mondya")).rejects.toThrow("did you mean monday?");
  await expect(planCheck(cluster, "logs", true)).rejects.toThrow("there is no block volume logs");
});
