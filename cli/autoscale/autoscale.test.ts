import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, it, vi } from "vitest";
import type { PreviewStep } from "../cluster/slave-volumes";
import { up } from "../commands/up";
import { environmentIn } from "../config/environment";
import { exec } from "../host/exec";
import { stateDir } from "../host/paths";
import { stackEnvironment } from "../pulumi/stack";
import { type MockAgent, MockProject } from "../test/mock-project";
import { autoscale as run } from "./autoscale";
import { recordScaling } from "./scaling";

vi.mock("@drover/lib/roots", async (original) => {
  const [{ mkdtempSync }, { tmpdir }] = await Promise.all([import("node:fs"), import("node:os")]);
  vi.stubEnv("DROVER_STATE_DIR", undefined);
  return { ...(await original<object>()), projectRoot: mkdtempSync(`${tmpdir()}/drover-autoscale-`) };
});
vi.mock("node:crypto", async (original) => (await import("../test/fast-keys")).withFastKeys(await original()));
// Both of these run Pulumi.
vi.mock("../host/exec", async (original) => ({ ...(await original<object>()), exec: vi.fn() }));
vi.mock("../commands/up", () => ({ up: vi.fn() }));

let project: MockProject;
/** The agent of slave-002, which a scale-in removes. */
let last: MockAgent;
let existing: number;
/** Changes that somebody else has prepared. */
let pending: PreviewStep[];
let updates: number;
let updateFails: boolean;

const inFile = () => stackEnvironment("ci").slaves.length;

/** What `pulumi stack ls` and `pulumi preview` print. */
function pulumi(args: readonly string[]): object {
  if (args[0] === "stack") return [{ name: "ci", lastUpdate: new Date(Date.now() - 1_000_000).toISOString() }];
  const file = args[args.indexOf("--config-file") + 1] ?? "";
  const slaves = environmentIn("ci", readFileSync(file, "utf8")).slaves.length;
  const own = { op: slaves > existing ? "create" : "delete", urn: `urn::slave-00${Math.min(slaves, existing)}` };
  return { steps: [...pending, ...(slaves === existing ? [] : [own])] };
}

beforeEach(async () => {
  project = await MockProject.start();
  project.writeFile({ slaves: 3 });
  project.writeState(3);
  project.startAgents(3);
  [last, existing, pending, updates, updateFails] = [project.agents[2] as MockAgent, 3, [], 0, false];
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  vi.mocked(exec).mockImplementation(async (_command, args) => JSON.stringify(pulumi(args)));
  vi.mocked(up).mockImplementation(async (_stack, { beforeUpdate }) => {
    await beforeUpdate?.();
    updates++;
    // Pulumi writes outputs before it removes anything.
    project.writeState(inFile());
    if (updateFails) return 1;
    existing = inFile();
    project.agents.splice(existing);
    return 0;
  });
});

const autoscale = (coolDown = 300) => run("ci", { min: 2, max: 4, coolDown });
const outcome = () => ({ inFile: inFile(), existing, outOfService: last.isDeactivated === true, updates });

const untouched = { inFile: 3, existing: 3, outOfService: false, updates: 0 };
const volumeDeletion = { op: "delete", urn: "urn::pgdata" };
const job = { name: "nightly", framework: "chronos" } as const;

it.each([
  ["adds", true, 4],
  ["removes", false, 2],
])("%s a slave only while no other change is pending", async (_what, isOverloaded, wanted) => {
  project.isOverloaded = isOverloaded;
  pending = [volumeDeletion];
  await expect(autoscale()).rejects.toThrow(/other changes are pending \(delete pgdata\)\n.*drover up ci/);
  expect(outcome()).toEqual(untouched);
  pending = [];
  await autoscale();
  expect(outcome()).toMatchObject({ inFile: wanted, existing: wanted, updates: 1 });
});

it.each([{ confirmRemoval: true }, { deleteData: ["slave:slave-002"] }, { deleteData: ["pool:slave"] }])(
  "removes no slave while the file permits data loss with %j, but adds one",
  async (policy) => {
    project.writeFile({ slaves: 3, policy });
    await expect(autoscale()).rejects.toThrow(/permits deleting persistent volumes/);
    expect(outcome()).toEqual(untouched);
    project.isOverloaded = true;
    await autoscale();
    expect(existing).toBe(4);
  },
);

it("keeps a slave whose tasks cannot move", async () => {
  last.tasks.push(job);
  await autoscale();
  expect(outcome()).toEqual(untouched);
  expect(process.stderr.write).toHaveBeenCalledWith(expect.stringContaining("keeping slave-002: nightly is running"));
});

it("cancels a scale-in whose slave is not emptied in time, and waits for the cool-down before the next", async () => {
  project.writeFile({ slaves: 3, drainTimeoutSeconds: 0 });
  last.tasks.push({ name: "web", framework: "marathon" });
  const { onLeaving } = project;
  project.onLeaving = () => {};
  await expect(autoscale()).rejects.toThrow(/cannot remove slave-002: still waiting for web .*\n.*keeps 3 slaves/);
  expect(outcome()).toEqual(untouched);
  project.onLeaving = onLeaving;
  await autoscale();
  expect(outcome()).toEqual(untouched);
  await autoscale(0);
  expect(existing).toBe(2);
});

it("cancels a scale-in when the file is edited while the slave is emptied", async () => {
  project.onLeaving = ({ isDeactivated }) => void (isDeactivated && pending.push(volumeDeletion));
  await expect(autoscale()).rejects.toThrow("delete pgdata");
  expect(outcome()).toEqual(untouched);
});

it("resumes its own failed update, but without edits made since", async () => {
  updateFails = true;
  await autoscale();
  expect(outcome()).toEqual({ inFile: 2, existing: 3, outOfService: false, updates: 1 });
  [updateFails, pending] = [false, [volumeDeletion]];
  await expect(autoscale()).rejects.toThrow("(delete pgdata)");
  pending = [];
  for (let round = 0; round < 2; round++) await autoscale();
  expect(outcome()).toMatchObject({ existing: 2, updates: 2 });
});

it("puts a slave back into service that a killed run was emptying, but not one drained by hand later", async () => {
  recordScaling("ci", { to: 2, leaving: [{ hostname: "slave-002", address: last.address }], plan: [] });
  Object.assign(last, { isDeactivated: true, tasks: [job] });
  await autoscale();
  expect(outcome()).toEqual(untouched);
  last.isDeactivated = true;
  await autoscale();
  expect(last.isDeactivated).toBe(true);
});

it("does not apply a smaller number that somebody else has written", async () => {
  project.writeFile({ slaves: 2 });
  await expect(autoscale()).rejects.toThrow("drover:slaves from 3 to 2");
  expect(updates).toBe(0);
});

it("applies a larger number that somebody else has written, if it is the only change", async () => {
  project.writeFile({ slaves: 4 });
  pending = [volumeDeletion];
  await expect(autoscale()).rejects.toThrow("(delete pgdata)");
  pending = [];
  await autoscale();
  expect(outcome()).toMatchObject({ existing: 4, updates: 1 });
});

it("leaves an unfinished change of an earlier release to `drover up`", async () => {
  writeFileSync(join(stateDir, "autoscale-ci"), "2");
  project.writeFile({ slaves: 2 });
  project.writeState(2);
  await expect(autoscale()).rejects.toThrow(/delete slave-002.*\n.*drover up ci/);
});
