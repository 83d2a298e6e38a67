import type { Json } from "@drover/lib/framework/test/call-json";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, it } from "vitest";
import type { ChronosProcess } from "../../../services/chronos/test/chronos-process";
import { TestCluster } from "../../../services/chronos/test/test-cluster";
import { differences, expectOnly } from "../recorded";
import { deliberate } from "./deliberate";
import recorded from "./recorded-runs.json";

/** A job that was posted to Chronos 3.0, and its final state. Times are a tenth of the recorded ones. */
interface RecordedRun {
  path: string;
  /** The schedule's start is in seconds from now. */
  job: Json;
  ends: Json;
}

let cluster: TestCluster;
let chronos: ChronosProcess;
beforeAll(async () => {
  cluster = await TestCluster.start();
  chronos = await cluster.chronos("/runs");
  await chronos.waitUntilReady();
}, 180_000);
afterAll(() => cluster?.mesos.remove(), 30_000);
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(chronos.process.output);
});

function fromNow(schedule: string): string {
  return schedule.replace(/[+-][\d.]+/, (seconds) => new Date(Date.now() + Number(seconds) * 1000).toISOString());
}

/** A job's counters, states and run attempts. */
async function outcomeOf(name: string): Promise<Json> {
  const [{ body: summary }, { body: stat }, job] = await Promise.all([
    chronos.get("jobs/summary"),
    chronos.get(`job/stat/${name}`),
    chronos.job(name),
  ]);
  const { status, state } = summary.jobs.find((each: Json) => each.name === name);
  const { successCount, errorCount, errorsSinceLastSuccess, disabled } = job;
  const attempts = stat.taskStatHistory.map(({ taskId }: Json) => Number(taskId.split(":")[2])).reverse();
  return { successCount, errorCount, errorsSinceLastSuccess, disabled, status, state, attempts };
}

it("jobs reach the same final state as upstream after runs, failures and retries", async () => {
  const runs: readonly RecordedRun[] = recorded;
  for (const { path, job } of runs) {
    await chronos.call("POST", path, job.schedule ? { ...job, schedule: fromNow(job.schedule) } : job);
  }
  const found = async () => {
    const each = runs.map(async ({ path, job: { name }, ends }) =>
      differences(
        { name, method: "POST", path, status: 200, json: ends },
        { status: 200, body: await outcomeOf(name) },
      ),
    );
    return (await Promise.all(each)).flat();
  };
  const isExplained = (difference: string) => deliberate.some(({ where }) => where.test(`runs/${difference}`));
  await waitFor("the last run", async () => (await found()).every(isExplained), 150_000).catch(() => {});
  expectOnly(deliberate, "runs", await found());
}, 180_000);
