import { readScheduledJob } from "@drover/lib/chronos/model/job-request";
import { type JobRecord, noActivity } from "@drover/lib/chronos/model/run";
import { expect, it } from "vitest";
import { isBusy, launched, requeued, succeeded, withDueRun } from "./run-rules";

const defaults = { cpus: 0.1, mem: 128, disk: 256, user: "root" };
const startMs = Date.parse("2030-01-01T00:00:00Z");

function record(schedule: string, concurrent: boolean): JobRecord {
  const body = JSON.stringify({ name: "job", schedule, concurrent });
  return { job: readScheduledJob(Buffer.from(body), defaults), activity: noActivity };
}

it("a launch uses one repetition, and a lost launch is requeued even while another run waits", () => {
  const due = withDueRun(record("R2/2030-01-01T00:00:00.000Z/PT10S", true), startMs);
  expect(due.job).toMatchObject({ schedule: "R2/2030-01-01T00:00:00.000Z/PT10S" });
  const first = launched(due, "agent", startMs + 25_000);
  expect(first.job).toMatchObject({ schedule: "R1/2030-01-01T00:00:30.000Z/PT10S" });
  const [run] = first.activity.active;
  if (run === undefined) throw new Error("no run was launched");

  const lost = requeued(withDueRun(first, startMs + 30_000), run, startMs + 31_000);
  const second = launched(lost, "agent", startMs + 32_000);
  expect(second.job).toMatchObject({ schedule: "R0/2030-01-01T00:00:40.000Z/PT10S" });
  const again = launched(withDueRun(second, startMs + 33_000), "agent", startMs + 33_000);
  expect(again.job).toBe(second.job);
  expect(again.activity.active.map(({ taskId }) => taskId)).toContain(run.taskId);

  const end = again.activity.active.reduce((rest, each) => succeeded(rest, each, startMs + 50_000, 5), again);
  expect(end.job).toMatchObject({ successCount: 2, disabled: true });
});

it("a due run waits for the active run unless the job is concurrent", () => {
  const run = (concurrent: boolean) =>
    launched(withDueRun(record("R/2030-01-01T00:00:00Z/PT1S", concurrent), startMs), "agent", startMs);
  expect([isBusy(run(false)), isBusy(run(true))]).toEqual([true, false]);
});
