import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { scrape, scrapeCollector } from "@drover/lib/test/promtool";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { readSettings } from "../settings";
import { never, SimulatedChronos } from "../test/simulated-chronos";
import { apiListener } from "./api-server";
import { prometheusMetrics } from "./prometheus";

let chronos: SimulatedChronos;
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.parse("2030-01-01T00:00:00Z") });
  chronos = await SimulatedChronos.start();
});
afterEach(() => vi.useRealTimers());

const metrics = () => scrapeCollector(() => prometheusMetrics(chronos.leader));
const wait = (seconds: number) => vi.setSystemTime(Date.now() + seconds * 1000);

it("a job counts as failed across a failover, until it succeeds or is deleted", async () => {
  const failed = 'drover_chronos_job_failed{job_name="report"}';
  await chronos.post({ name: "report", command: "x", schedule: never, retries: 0 });
  await chronos.update(await chronos.run("report"), "TASK_FAILED");
  chronos = await chronos.failOver();
  expect(await metrics()).toMatchObject({ [failed]: 1, 'drover_chronos_job_failures_total{job_name="report"}': 1 });
  wait(1);
  await chronos.update(await chronos.run("report"), "TASK_FINISHED");
  expect((await metrics())[failed]).toBe(0);
  await chronos.actions.remove("report");
  expect(await metrics()).toEqual({ drover_chronos_leader: 1 });
});

it("a run is overdue while it waits for an offer, or for the previous run to end", async () => {
  await chronos.post(
    { name: "slow", command: "x", schedule: "R/2020-01-01T00:00:00Z/PT1M" },
    { name: "queued", command: "x", schedule: never },
    { name: "idle", command: "x", schedule: never },
  );
  await chronos.launch();
  await chronos.actions.runNow("queued", undefined);
  wait(100);
  expect(await metrics()).toMatchObject({
    'drover_chronos_job_overdue_seconds{job_name="slow"}': 40,
    'drover_chronos_job_overdue_seconds{job_name="queued"}': 100,
    'drover_chronos_job_overdue_seconds{job_name="idle"}': 0,
  });
});

it("a standby reports its own metrics instead of proxying", async () => {
  const settings = readSettings(["--master", "master:5050"], {});
  const log = createLogger("chronos", "silent");
  const server = await listen(apiListener({ settings, address: "standby:4400", leadership: {}, log }), 0, "127.0.0.1");
  onTestFinished(() => server.close(0));
  expect((await scrape(`http://127.0.0.1:${server.port}/metrics/prometheus`)).drover_chronos_leader).toBe(0);
});
