import { scrape } from "@drover/lib/test/promtool";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));

let marathon: SimulatedMarathon;
beforeEach(async () => {
  marathon = await SimulatedMarathon.start();
});
afterEach(() => marathon.close());

const metrics = () => scrape(`${marathon.url}/metrics/prometheus`);

it("counts an app's crashes without adding series, and drops its series when it is deleted", async () => {
  await marathon.ok("PUT", "/v2/apps/shop/web", { cmd: "serve", instances: 2, mem: 32, backoffFactor: 1 });
  await marathon.settle();
  const before = await metrics();
  expect(before).toMatchObject({
    drover_marathon_leader: 1,
    'drover_marathon_task_failures_total{app="/shop/web"}': 0,
    'drover_marathon_instances{app="/shop/web",state="running"}': 2,
    'drover_marathon_requested_memory_bytes{app="/shop/web"}': 64 * 2 ** 20,
    process_resident_memory_bytes: expect.any(Number),
  });
  for (const state of ["TASK_FAILED", "TASK_FINISHED", "TASK_LOST"] as const) {
    for (const task of marathon.mesos.inState("TASK_RUNNING")) marathon.mesos.update(task, state);
    await marathon.advance(5);
  }
  const after = await metrics();
  expect(after['drover_marathon_task_failures_total{app="/shop/web"}']).toBe(4);
  expect(Object.keys(after)).toEqual(Object.keys(before));

  await marathon.ok("DELETE", "/v2/apps/shop/web");
  await marathon.settle();
  expect(Object.keys(await metrics()).filter((series) => series.includes("shop"))).toEqual([]);
  expect(marathon.leader.tracker.restarts.size).toBe(0);
});

it("a stuck deployment keeps its age across a failover", async () => {
  await marathon.ok("PUT", "/v2/apps/huge", { cmd: "serve", cpus: 1_000_000 });
  await marathon.advance(20);
  await marathon.failOver();
  expect((await metrics())['drover_marathon_deployment_age_seconds{app="/huge"}']).toBeCloseTo(20, 0);
});

it("counts an app as stable only while no task of its configuration has failed", async () => {
  const stableSeconds = async () => (await metrics())['drover_marathon_stable_seconds{app="/web"}'];
  await marathon.ok("PUT", "/v2/apps/web", { cmd: "crash", mem: 32 });
  await marathon.settle();
  for (const task of marathon.mesos.inState("TASK_RUNNING")) marathon.mesos.update(task, "TASK_FAILED");
  await marathon.advance(90);
  await marathon.settle();
  expect(await stableSeconds()).toBe(0);
  await marathon.ok("PUT", "/v2/apps/web", { cmd: "serve" });
  await marathon.settle();
  await marathon.advance(90);
  expect(await stableSeconds()).toBeGreaterThanOrEqual(90);
});
