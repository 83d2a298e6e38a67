import { healthEmbeds } from "@drover/lib/marathon/read-services";
import type { App } from "@drover/lib/marathon/types";
import type { TaskState, TaskStatus } from "@drover/lib/mesos/types";
import { describeVerdict, verdictOf } from "@drover/lib/verdict/verdict";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));
vi.mock("../health/probe", () => ({ probeHttp: async () => ({ status: 404 }) }));

let marathon: SimulatedMarathon;
beforeEach(async () => {
  marathon = await SimulatedMarathon.start();
});
afterEach(() => marathon.close());

async function deploy(fields: object = {}): Promise<void> {
  await marathon.ok("PUT", "/v2/apps/web?force=true", { cmd: "serve", backoffFactor: 1, ...fields });
  await marathon.advance(3);
}

async function exit(state: TaskState, status: Partial<TaskStatus> = {}): Promise<void> {
  for (const task of marathon.mesos.inState("TASK_RUNNING")) marathon.mesos.update(task, state, status);
  await marathon.advance(4);
}

async function app(): Promise<App> {
  const { app } = await marathon.ok("GET", `/v2/apps/web?${healthEmbeds.map((each) => `embed=${each}`).join("&")}`);
  return { healthChecks: [], readinessChecks: [], fetch: [], ...app };
}

it("a crash loop keeps its start and count across a failover, and shows while a task is running", async () => {
  await deploy({ mem: 32 });
  const outOfMemory = { message: "Killed", reason: "REASON_CONTAINER_LIMITATION_MEMORY" } as const;
  await exit("TASK_FAILED", outOfMemory);
  const since = (await app()).lastTaskFailure?.timestamp;
  for (let crash = 0; crash < 6; crash++) await exit("TASK_FAILED", outOfMemory);
  await marathon.failOver();
  const verdict = verdictOf(await app(), { machineName: () => "slave-001" });
  expect(verdict).toMatchObject({ state: "failing", since, restarts: 7 });
  expect(describeVerdict(verdict)).toBe(
    "crash loop: 7 restarts, a task failed on slave-001: Killed: out of memory (memory limit: 32 MB)",
  );
  expect((await app()).failureHistory?.recent).toHaveLength(5);
  expect(JSON.stringify(await marathon.ok("GET", "/v2/apps/web"))).not.toMatch(/history/i);
  await marathon.advance(15);
  expect(verdictOf(await app()).state).toBe("healthy");
});

it("the count starts again after a quiet period, and with a new configuration", async () => {
  await deploy();
  await exit("TASK_FAILED");
  await exit("TASK_FAILED");
  vi.setSystemTime(Date.now() + 3_600_000);
  await exit("TASK_FAILED");
  expect((await app()).failureHistory?.count).toBe(1);
  await deploy({ cmd: "other" });
  await marathon.settle();
  await exit("TASK_FAILED");
  expect((await app()).failureHistory?.count).toBe(1);
});

it("a successful exit counts as a restart, but is not the last task failure", async () => {
  await deploy();
  await exit("TASK_FINISHED");
  expect((await app()).failureHistory?.recent).toMatchObject([{ state: "TASK_FINISHED" }]);
  expect((await app()).lastTaskFailure).toBeUndefined();
});

it("a task that Marathon kills for its health names the check and the cause", async () => {
  const check = { path: "/healthz", gracePeriodSeconds: 0, intervalSeconds: 1, maxConsecutiveFailures: 1 };
  await deploy({ healthChecks: [check] });
  await marathon.advance(5);
  expect((await app()).lastTaskFailure).toMatchObject({
    state: "TASK_KILLED",
    message: "HTTP health check of /healthz failed 2 times: HTTP status 404",
  });
});

it("a task that Mesos kills for its health names the check", async () => {
  await deploy({ healthChecks: [{ protocol: "MESOS_HTTP", path: "/healthz" }] });
  await exit("TASK_KILLED", { healthy: false });
  expect((await app()).failureHistory).toMatchObject({
    count: 1,
    recent: [{ message: "MESOS_HTTP health check of /healthz failed" }],
  });
});
