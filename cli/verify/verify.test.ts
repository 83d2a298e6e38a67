import { afterEach, expect, it, vi } from "vitest";
import { runningOutputs } from "../cluster/outputs";
import { main } from "../main";
import { mockCluster } from "../test/cluster";
import { testName } from "./test-app";

vi.mock("../cluster/outputs");
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

it("`drover verify --json` reports each step that ran, and why one failed", async () => {
  const job = { name: testName, state: "idle", schedule: "", lastSuccess: "2026-01-01T00:00:00Z", disabled: false };
  const { cluster } = await mockCluster({
    "GET /v1/scheduler/jobs/summary": [{ body: { jobs: [job] } }],
    "GET /v1/scheduler/jobs": [{ body: [job] }],
    [`GET /v1/scheduler/job/stat/${testName}`]: [{ body: { taskStatHistory: [] } }],
    "POST /v1/scheduler/iso8601": [{ status: 204, body: undefined }],
    [`PUT /v1/scheduler/job/${testName}`]: [{ status: 204, body: undefined }],
    [`DELETE /v1/scheduler/job/${testName}`]: [{ status: 204, body: undefined }],
    "GET /slaves": [{ body: { slaves: [] } }],
  });
  vi.mocked(runningOutputs).mockResolvedValue(cluster.outputs);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  await main(["verify", "ci", "--json"]);
  const seconds = expect.any(Number);
  expect(JSON.parse(printed.mock.calls.join(""))).toEqual([
    { name: "app", ok: false, seconds, error: expect.stringContaining("no slave is registered") },
    { name: "job", ok: true, seconds, error: null },
    { name: "end", ok: true, seconds, error: null },
  ]);
  expect(process.exitCode).toBe(1);
});
