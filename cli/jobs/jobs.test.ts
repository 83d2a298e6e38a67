import { expect, it } from "vitest";
import { mockCluster } from "../test/cluster";
import { allJobs, lastRun, runJob } from "./jobs";

const summaries = [
  { name: "backup", state: "idle", schedule: "R/2026-01-01T03:00:00Z/P1D", parents: [], disabled: false },
  { name: "report", state: "1 running", schedule: "", parents: ["backup", "import"], disabled: false },
];
const details = [
  { name: "backup", lastSuccess: "2026-01-01T03:00:00Z", lastError: "2026-01-02T03:00:00Z" },
  { name: "report", lastSuccess: "", lastError: "" },
];
const answers = {
  "GET /v1/scheduler/jobs/summary": [{ body: { jobs: summaries } }],
  "GET /v1/scheduler/jobs": [{ body: details }],
  "PUT /v1/scheduler/job/backup": [{ status: 204, body: undefined }],
};

it("lists the schedule and the last result", async () => {
  const { cluster } = await mockCluster(answers);
  const jobs = await allJobs(cluster);
  const now = Date.parse("2026-01-02T05:30:00Z");
  expect(jobs.map((job) => [job.runs, job.state, lastRun(job, now)])).toEqual([
    ["R/2026-01-01T03:00:00Z/P1D", "idle", "failed 2 h ago"],
    ["after backup and import", "1 running", "has not run"],
  ]);
});

it("starts a job, and rejects a misspelt name", async () => {
  const { cluster, asked } = await mockCluster(answers);
  await runJob(cluster, "backup");
  expect(asked.at(-1)).toBe("PUT /v1/scheduler/job/backup");
  await expect(runJob(cluster, "bakcup")).rejects.toThrow("there is no job bakcup, did you mean backup?");
  expect(asked.filter((line) => line.startsWith("PUT"))).toHaveLength(1);
});

it.each([
  [{ disabled: true }, "cannot start job: the job is disabled. Enable it"],
  [{ disabled: true, schedule: "R0/2026-01-01T03:00:00Z/P1D" }, "its schedule has no repetitions left"],
  [{ state: "queued" }, "a run is already queued"],
  [{ state: "1 running", queued: true }, "a run is already queued"],
  [{ state: "1 running" }, "the job is already running"],
])("reports a run that Chronos would drop: %j", async (summary, message) => {
  const { cluster } = await mockCluster({
    "GET /v1/scheduler/jobs/summary": [{ body: { jobs: [{ ...summaries[0], name: "job", ...summary }] } }],
    "GET /v1/scheduler/jobs": [{ body: [] }],
    "GET /v1/scheduler/job/job": [{ body: { concurrent: false } }],
    "PUT /v1/scheduler/job/job": [{ status: 204, body: undefined }],
  });
  await expect(runJob(cluster, "job")).rejects.toThrow(message);
});

it("starts another run of a concurrent job", async () => {
  const { cluster, asked } = await mockCluster({
    ...answers,
    "GET /v1/scheduler/job/report": [{ body: { concurrent: true } }],
    "PUT /v1/scheduler/job/report": [{ status: 204, body: undefined }],
  });
  await runJob(cluster, "report");
  expect(asked.at(-1)).toBe("PUT /v1/scheduler/job/report");
});
