import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MemoryZookeeper } from "../../services/chronos/test/memory-zookeeper";
import { never, SimulatedChronos, statePath } from "../../services/chronos/test/simulated-chronos";
import { withoutOverdueRuns } from "./restored-jobs";

let chronos: SimulatedChronos;
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: new Date("2030-01-10T00:00:00Z") });
  chronos = await SimulatedChronos.start();
});
afterEach(() => void vi.useRealTimers());

/** Backs the state up now and restores it three and a half days later. */
async function restore(): Promise<string[]> {
  const saved = [...chronos.zookeeper.nodes].map(([path, data]) => ({ path, data: data.toString("base64") }));
  vi.setSystemTime(new Date("2030-01-13T12:00:00Z"));
  const { nodes, skipped } = withoutOverdueRuns(saved, Date.now());
  const zookeeper = new MemoryZookeeper();
  for (const { path, data } of nodes) zookeeper.nodes.set(path, Buffer.from(data, "base64"));
  chronos = await SimulatedChronos.start(zookeeper);
  return skipped;
}

test("overdue runs are skipped and listed, and posting the jobs again does not run them", async () => {
  const jobs = [
    { name: "once", schedule: "R1/2030-01-10T03:00:00Z/P1D" },
    { name: "finished", schedule: "R3/2030-01-10T03:00:00Z/P1D" },
    { name: "counted", schedule: "R6/2030-01-10T03:00:00Z/P1D" },
    { name: "cron", schedule: "0 3 * * *" },
    { name: "later", schedule: never },
  ];
  await chronos.post(...jobs);
  const due = "skipped the scheduled runs due since 2030-01-10T03:00:00Z";
  expect(await restore()).toEqual([
    `job once: ${due}; no repetitions are left`,
    `job finished: ${due}; no repetitions are left`,
    `job counted: ${due}; the next run is at 2030-01-14T03:00:00Z`,
    `job cron: ${due}; the next run is at 2030-01-14T03:00:00Z`,
  ]);
  await chronos.post(...jobs);
  expect(await chronos.runDue()).toEqual([]);
  expect(chronos.job("counted").schedule).toBe("R2/2030-01-14T03:00:00.000Z/P1D");
  vi.setSystemTime(new Date("2030-01-14T03:00:00Z"));
  expect(await chronos.runDue()).toEqual(["counted", "cron"]);
});

test("queued runs, retries and runs that Mesos no longer knows do not start again", async () => {
  await chronos.post(...["running", "failed", "queued"].map((name) => ({ name, schedule: never })));
  const taskId = await chronos.run("running");
  await chronos.update(await chronos.run("failed"), "TASK_FAILED");
  await chronos.actions.runNow("queued", undefined);
  expect(await restore()).toEqual([
    "job running: skipped the run started at 2030-01-10T00:00:00Z, which is stopped if it is still running",
    "job failed: skipped the retry due at 2030-01-10T00:00:00Z",
    "job queued: skipped the run queued at 2030-01-10T00:00:00Z",
  ]);
  await chronos.update(taskId, "TASK_LOST", "REASON_RECONCILIATION");
  expect(await chronos.runDue()).toEqual([]);
  expect(await chronos.run("running")).toBeDefined();
});

test("a job that was created or deleted during the backup does not break the restored state", async () => {
  const jobs = ["created", "deleted"].map((name) => ({ name, schedule: never }));
  await chronos.post(...jobs);
  chronos.zookeeper.nodes.delete(`${statePath}/jobs/J_created`);
  chronos.zookeeper.nodes.delete(`${statePath}/runs/J_deleted`);
  await restore();
  await chronos.post(...jobs);
  expect(chronos.registry.all()).toHaveLength(2);
});

test("nodes of other services stay as they are", () => {
  const nodes = [{ path: "/marathon/state/jobs/J_app", data: "AAAA" }];
  expect(withoutOverdueRuns(nodes, 0)).toEqual({ nodes, skipped: [] });
});
