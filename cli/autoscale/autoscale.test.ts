import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeEach, expect, it, vi } from "vitest";
import type { PreviewStep } from "../cluster/slave-volumes";
import type { UpOptions } from "../commands/up";
import { stateDir } from "../host/paths";
import { autoscale as run } from "./autoscale";
import { forgetScaling, recordScaling } from "./scaling";

/** The environment's file, its stack and its cluster, as far as autoscale sees them. */
const world = vi.hoisted(() => ({
  inFile: 0,
  inOutputs: 0,
  existing: 0,
  /** Changes that somebody else has prepared. */
  pending: [] as PreviewStep[],
  policy: { deleteData: [] as string[], confirmRemoval: false },
  isOverloaded: false,
  problems: [] as string[],
  duringEvacuation: () => {},
  outOfService: false,
  updateFails: false,
  updates: 0,
}));

const slave = vi.hoisted(() => (n: number) => ({ hostname: `slave-00${n}`, address: `10.0.0.${n}` }));

vi.mock("../host/paths", async (original) => ({
  ...(await original<object>()),
  stateDir: (await import("node:fs")).mkdtempSync(`${(await import("node:os")).tmpdir()}/autoscale-`),
}));
vi.mock("../terminal/progress");
vi.mock("../pulumi/stack", () => ({
  isSetInCode: () => false,
  listStacks: async () => [{ name: "ci", lastUpdate: new Date(Date.now() - 1_000_000).toISOString() }],
  environments: () => ["ci"],
  stackEnvironment: () => ({
    pools: [],
    policy: world.policy,
    slaves: Array.from({ length: world.inFile }, (_, n) => slave(n)),
  }),
}));
vi.mock("../pulumi/lock", () => ({ withStackLock: (_stack: string, work: () => unknown) => work() }));
vi.mock("../pulumi/deployment", async (original) => ({ ...(await original<object>()), exportState: async () => ({}) }));
vi.mock("../cluster/outputs", () => ({ runningOutputs: async () => ({ slaves: world.inOutputs }) }));
vi.mock("../cluster/cluster", () => ({ withCluster: (name: string, work: (at: object) => unknown) => work({ name }) }));
vi.mock("./demand", () => ({
  demandOf: async () => ({
    ...{ slaves: world.inFile, held: 0, slave: { cpus: 1, mem: 1 }, used: { cpus: 0, mem: 0 } },
    waiting: { cpus: Number(world.isOverloaded), mem: 0 },
  }),
}));
vi.mock("./evacuation", () => ({
  Evacuation: class {
    problems = async () => world.problems;
    async run() {
      world.outOfService = true;
      world.duringEvacuation();
    }
    async undo() {
      world.outOfService = false;
    }
  },
}));
vi.mock("./plan", async (original) => ({
  ...(await original<object>()),
  async setSlaves(_stack: string, slaves: number) {
    world.inFile = slaves;
  },
  previewWith: async (_stack: string, slaves: number) => [
    ...world.pending,
    ...(slaves > world.existing ? [{ op: "create", urn: `urn::slave-00${world.existing}` }] : []),
    ...(slaves < world.existing ? [{ op: "delete", urn: `urn::slave-00${slaves}` }] : []),
  ],
}));
vi.mock("../commands/up", () => ({
  async up(_stack: string, { beforeUpdate }: UpOptions) {
    await beforeUpdate?.();
    world.updates++;
    // Pulumi writes outputs before it removes anything.
    world.inOutputs = world.inFile;
    if (world.updateFails) return 1;
    world.existing = world.inFile;
    return 0;
  },
}));

const untouched = { inFile: 3, existing: 3, outOfService: false, updates: 0 };
const volumeDeletion = { op: "delete", urn: "urn::pgdata" };

beforeEach(() => {
  Object.assign(world, untouched, { inOutputs: 3, pending: [], problems: [], duringEvacuation: () => {} });
  Object.assign(world, { isOverloaded: false, updateFails: false, policy: { deleteData: [], confirmRemoval: false } });
  forgetScaling("ci");
});
afterAll(() => rmSync(stateDir, { recursive: true }));

const autoscale = (coolDown = 300) => run("ci", { min: 2, max: 4, coolDown });

it.each([
  ["adds", true, 4],
  ["removes", false, 2],
])("%s a slave only while no other change is pending", async (_what, isOverloaded, wanted) => {
  Object.assign(world, { isOverloaded, pending: [volumeDeletion] });
  await expect(autoscale()).rejects.toThrow(/other changes are pending \(delete pgdata\)\n.*drover up ci/);
  expect(world).toMatchObject(untouched);
  world.pending = [];
  await autoscale();
  expect(world).toMatchObject({ inFile: wanted, existing: wanted, updates: 1 });
});

it.each([{ confirmRemoval: true }, { deleteData: ["slave:slave-002"] }, { deleteData: ["pool:slave"] }])(
  "removes no slave while the file permits data loss with %j, but adds one",
  async (permission) => {
    Object.assign(world.policy, permission);
    await expect(autoscale()).rejects.toThrow(/permits deleting persistent volumes/);
    expect(world).toMatchObject(untouched);
    world.isOverloaded = true;
    await autoscale();
    expect(world.existing).toBe(4);
  },
);

it("keeps a slave whose tasks cannot move", async () => {
  world.problems = ["/web cannot move"];
  await autoscale();
  expect(world).toMatchObject(untouched);
});

it("cancels a scale-in whose slave is not emptied in time, and waits for the cool-down before the next", async () => {
  world.duringEvacuation = () => {
    throw new Error("still waiting for web");
  };
  await expect(autoscale()).rejects.toThrow(/cannot remove slave-002: still waiting for web\n.*keeps 3 slaves/);
  expect(world).toMatchObject(untouched);
  world.duringEvacuation = () => {};
  await autoscale();
  expect(world).toMatchObject(untouched);
  await autoscale(0);
  expect(world.existing).toBe(2);
});

it("cancels a scale-in when the file is edited while the slave is emptied", async () => {
  world.duringEvacuation = () => void world.pending.push(volumeDeletion);
  await expect(autoscale()).rejects.toThrow("delete pgdata");
  expect(world).toMatchObject(untouched);
});

it("resumes its own failed update, but without edits made since", async () => {
  world.updateFails = true;
  await autoscale();
  expect(world).toMatchObject({ inFile: 2, existing: 3, outOfService: false, updates: 1 });
  Object.assign(world, { updateFails: false, pending: [volumeDeletion] });
  await expect(autoscale()).rejects.toThrow("(delete pgdata)");
  world.pending = [];
  for (let round = 0; round < 2; round++) await autoscale();
  expect(world).toMatchObject({ existing: 2, updates: 2 });
});

it("puts a slave back into service that a killed run was emptying, but not one drained by hand later", async () => {
  recordScaling("ci", { to: 2, leaving: [slave(2)], plan: [] });
  Object.assign(world, { outOfService: true, problems: ["busy"] });
  await autoscale();
  expect(world).toMatchObject(untouched);
  world.outOfService = true;
  await autoscale();
  expect(world.outOfService).toBe(true);
});

it("does not apply a smaller number that somebody else has written", async () => {
  world.inFile = 2;
  await expect(autoscale()).rejects.toThrow("drover:slaves from 3 to 2");
  expect(world.updates).toBe(0);
});

it("applies a larger number that somebody else has written, if it is the only change", async () => {
  Object.assign(world, { inFile: 4, pending: [volumeDeletion] });
  await expect(autoscale()).rejects.toThrow("(delete pgdata)");
  world.pending = [];
  await autoscale();
  expect(world).toMatchObject({ existing: 4, updates: 1 });
});

it("leaves an unfinished change of an earlier release to `drover up`", async () => {
  writeFileSync(join(stateDir, "autoscale-ci"), "2");
  Object.assign(world, { inFile: 2, inOutputs: 2 });
  await expect(autoscale()).rejects.toThrow(/delete slave-002.*\n.*drover up ci/);
});
