import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { never, SimulatedChronos } from "../test/simulated-chronos";

let chronos: SimulatedChronos;
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: new Date("2030-01-10T03:00:00Z") });
  chronos = await SimulatedChronos.start();
});
afterEach(() => void vi.useRealTimers());

const drain = "REASON_AGENT_DRAINING";

async function startParent(fields: object = {}): Promise<string | undefined> {
  await chronos.post({ name: "parent", schedule: never, ...fields }, { name: "child", parents: ["parent"] });
  return chronos.run("parent");
}

// Executors of earlier releases end with TASK_FINISHED when a killed task exits 0.
it.each(["TASK_FINISHED", "TASK_KILLED"] as const)(
  "a run killed on request is not a success when a new leader gets %s",
  async (state) => {
    const taskId = await startParent();
    await chronos.actions.killTasks("parent");
    chronos = await chronos.failOver();
    await chronos.update(taskId, state);
    expect(await chronos.launch()).toEqual([]);
    expect(chronos.job("parent")).toMatchObject({ successCount: 0, errorCount: 0 });
  },
);

it("a run that the agent kills is not a success", async () => {
  const taskId = await startParent();
  await chronos.update(taskId, "TASK_KILLING");
  await chronos.update(taskId, "TASK_FINISHED");
  expect(await chronos.launch()).toEqual([]);
  expect(chronos.job("parent").successCount).toBe(0);
});

it("a drained run is retried by a new leader, and only the retry starts the children", async () => {
  const taskId = await startParent();
  await chronos.update(taskId, "TASK_KILLING", drain);
  chronos = await chronos.failOver();
  await chronos.update(taskId, "TASK_KILLING", "REASON_RECONCILIATION");
  await chronos.update(taskId, "TASK_FINISHED");
  expect(chronos.job("parent").successCount).toBe(0);
  expect([await chronos.runDue(), await chronos.runDue()]).toEqual([["parent"], ["child"]]);
});

it("a drained run without retries is an error that starts no children, even with softError", async () => {
  await chronos.update(await startParent({ retries: 0, softError: true }), "TASK_KILLED", drain);
  expect(await chronos.launch()).toEqual([]);
  expect(chronos.job("parent")).toMatchObject({ successCount: 0, errorCount: 1 });
});

it("a killed async run cannot report a success", async () => {
  const taskId = await startParent({ async: true });
  await chronos.actions.killTasks("parent");
  await chronos.tracker.report(taskId ?? "", true);
  expect(await chronos.launch()).toEqual([]);
  expect(chronos.job("parent").successCount).toBe(0);
});

it("killing an async run that awaits its report ends the run", async () => {
  await chronos.update(await startParent({ async: true }), "TASK_FINISHED");
  await chronos.actions.killTasks("parent");
  expect(chronos.registry.get("parent")?.activity.active).toEqual([]);
});
