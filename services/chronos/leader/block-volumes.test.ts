import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { never, SimulatedChronos } from "../test/simulated-chronos";

let chronos: SimulatedChronos;
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: new Date("2030-01-10T03:00:00Z") });
  chronos = await SimulatedChronos.start();
});
afterEach(() => void vi.useRealTimers());

const external = (name: string, provider = "drover") => ({
  volumes: [{ containerPath: "/data", external: { name, provider } }],
});
const parameters = (pairs: Record<string, string>) => ({
  parameters: Object.entries(pairs).map(([key, value]) => ({ key, value })),
});

function job(name: string, mounts: object = external("data"), fields: object = {}) {
  return { name, schedule: never, container: { image: "image", ...mounts }, ...fields };
}

/** Requests a run and checks that it starts when the task has exited, and no earlier, also under a new leader. */
async function expectRunAfter(taskId: string | undefined, name: string): Promise<void> {
  vi.setSystemTime(Date.now() + 1_000);
  expect(await chronos.run(name)).toBeUndefined();
  chronos = await chronos.failOver();
  expect(await chronos.launch()).toEqual([]);
  await chronos.update(taskId, "TASK_KILLING");
  expect(await chronos.launch()).toEqual([]);
  await chronos.update(taskId, "TASK_KILLED");
  expect(await chronos.runDue()).toEqual([name]);
}

it.each([
  external("data"),
  external("DATA", "rexray"),
  parameters({ "volume-driver": "drover", volume: "data:/data" }),
  parameters({ volume: "data:/data:ro" }),
  parameters({ mount: "type=volume,source=data,target=/data,volume-driver=rexray" }),
])("a job waits for another job's run on its block volume: %j", async (mounts) => {
  await chronos.post(job("first"), job("second", mounts));
  await expectRunAfter(await chronos.run("first"), "second");
});

it.each([
  external("other"),
  external("data", "local"),
  parameters({ "volume-driver": "local", volume: "data:/data" }),
  parameters({ volume: "/mnt/gv0/data:/data" }),
])("a job without that block volume does not wait: %j", async (mounts) => {
  await chronos.post(job("first"), job("second", mounts));
  await chronos.run("first");
  expect(await chronos.run("second")).toBeDefined();
});

it("jobs that fall due together take turns", async () => {
  await chronos.post(...["first", "second"].map((name) => job(name, external("data"), { schedule: "R1//P1D" })));
  expect([await chronos.runDue(), await chronos.runDue()]).toEqual([["first"], ["second"]]);
});

it("a concurrent job waits for its own killed run", async () => {
  await chronos.post(job("job", external("data"), { concurrent: true }));
  const taskId = await chronos.run("job");
  await chronos.actions.killTasks("job");
  await expectRunAfter(taskId, "job");
});

it("a retry waits for the run that took the volume meanwhile", async () => {
  await chronos.post(job("first"), job("second"));
  const failing = await chronos.run("first");
  await chronos.run("second");
  vi.setSystemTime(Date.now() + 1_000);
  await chronos.update(failing, "TASK_FAILED");
  expect([await chronos.runDue(), await chronos.runDue()]).toEqual([["second"], ["first"]]);
});

it("a job that is deleted and recreated waits for the old task", async () => {
  await chronos.post(job("job"));
  const taskId = await chronos.run("job");
  await chronos.actions.remove("job");
  await chronos.post(job("job"));
  await expectRunAfter(taskId, "job");
});

it("a run keeps its volume when the definition no longer names it", async () => {
  await chronos.post(job("first"), job("second"));
  const taskId = await chronos.run("first");
  await chronos.post(job("first", {}));
  await expectRunAfter(taskId, "second");
});

it("a run launched by an earlier release keeps its volume", async () => {
  await chronos.post(job("first"), job("second"));
  const taskId = await chronos.run("first");
  for (const [path, data] of chronos.zookeeper.nodes) {
    chronos.zookeeper.nodes.set(path, Buffer.from(data.toString().replace(',"volumes":["data"]', "")));
  }
  chronos = await chronos.failOver();
  expect(chronos.registry.get("first")?.activity.active[0]).not.toHaveProperty("volumes");
  await chronos.post(job("first", {}));
  await expectRunAfter(taskId, "second");
});

it("an async task keeps its volume after its report, until it exits", async () => {
  await chronos.post(job("job", external("data"), { async: true }));
  const taskId = await chronos.run("job");
  await chronos.tracker.report(taskId ?? "", true);
  await expectRunAfter(taskId, "job");
});

it("an unknown task of the job blocks its volume until it is killed", async () => {
  await chronos.post(job("job"));
  await chronos.update("ct:1:0:job:", "TASK_RUNNING");
  await expectRunAfter("ct:1:0:job:", "job");
});
