import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { auditPath } from "@drover/lib/auth-api";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { parse } from "yaml";
import { runningOutputs } from "../../cli/cluster/outputs";
import { main } from "../../cli/main";
import type { Outputs } from "../../cli/pulumi/state";
import { type Answers, mockCluster } from "../../cli/test/cluster";
import { AuditFiles } from "../../services/edge/audit/audit-files";
import { lastEntries } from "../../services/edge/audit/entries";
import { build } from "../program/program";
import { environmentFile, stack } from "../upgrade/support/cluster";
import { releases } from "../upgrade/support/releases";
import { type Definitions, jsonArguments } from "../upgrade/support/snapshot";
import { fieldsOf, missing } from "./support/fields";
import { fixtureJson, fixtureText } from "./support/fixture";

// Only the names of fields matter here. test/upgrade checks the same against a real cluster.
vi.mock("../../cli/cluster/outputs");
vi.mock("../../cli/verify/clean-up", () => ({ cleanUp: async () => {} }));
vi.mock("../../cli/verify/smoke-test", () => ({
  SmokeTest: class {
    deploy = () => Promise.reject(new Error("no cluster"));
    runJob = () => Promise.reject(new Error("no cluster"));
  },
}));

/** The entries that today's route controller reads from a release's audit log. */
async function auditEntries(commit: string): Promise<unknown[]> {
  const folder = mkdtempSync(join(tmpdir(), "drover-audit-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = await AuditFiles.open(folder);
  writeFileSync(join(folder, files.own), fixtureText(commit, "audit.log.br"));
  return lastEntries(files, 100, "");
}

async function printedJson(command: string, answers: Answers, outputs: Outputs): Promise<unknown> {
  const { endpoints } = (await mockCluster(answers)).cluster;
  const atMock = Object.keys(outputs.endpoints).map((name) => [
    name,
    endpoints.frontDoor?.replace("door.invalid", "door.localhost"),
  ]);
  // Without core machines, no SSH connection is opened.
  const machines = outputs.machines.filter(({ role }) => role === "slave");
  vi.mocked(runningOutputs).mockResolvedValue({ ...outputs, machines, endpoints: Object.fromEntries(atMock) });
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  try {
    await main([command, ...jsonArguments(command, "ci")]);
    return JSON.parse(write.mock.calls.map(([text]) => text).join(""));
  } finally {
    write.mockRestore();
    process.exitCode = undefined;
  }
}

describe.each(releases)("the fields of $commit", async ({ commit, jsonCommands }) => {
  const fields = fixtureJson<Record<string, string[]>>(commit, "fields.json");
  const { apps, jobs } = fixtureJson<Definitions>(commit, "definitions.json");
  const { "drover:apps": _, ...config } = parse(fixtureText(commit, `project/${environmentFile}`)).config;
  const { outputs } = await build(stack, config);

  it("are among the stack's outputs", () => {
    expect(missing(fields.outputs ?? ["recorded outputs"], fieldsOf(outputs))).toEqual([]);
  });

  it.each(jsonCommands)("are printed by `drover %s --json`", async (command) => {
    const counts = { tasksHealthy: 0, tasksRunning: 0, deployments: [] };
    const answers: Answers = {
      "GET /v2/apps": [{ body: { apps: apps.map((app) => ({ ...app, ...counts })) } }],
      "GET /v2/queue": [{ body: { queue: [] } }],
      "GET /v1/scheduler/jobs": [{ body: jobs }],
      "GET /v1/scheduler/jobs/summary": [{ body: { jobs: jobs.map((job) => ({ ...job, state: "idle" })) } }],
      [`GET ${auditPath}`]: [{ body: command === "audit" ? await auditEntries(commit) : [] }],
    };
    const printed = await printedJson(command, answers, outputs as unknown as Outputs);
    expect(missing(fields[command] ?? ["recorded fields"], fieldsOf(printed))).toEqual([]);
  });
});
