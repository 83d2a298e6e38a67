import { mkdirSync, rmSync, writeSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { stateDir } from "../host/paths";
import { runPulumi } from "../terminal/run";
import { progressOf, runUpdate, summaryOf, updateLog } from "./update";

vi.mock("../terminal/run");

const begun = `Updating (local):

@ updating....
 +  docker:index:Container ops100 creating (0s) 
 +  docker:index:Container ops100 created (1s) 
 +- docker:index:Container zookeeper-ops100 replaced (3s) 
@ updating....
 +  drover:index:ClusterReady ready creating (0s) 1 s of 300 s, waiting: slaves not registered yet: slave-000
 +  pulumi:pulumi:Stack drover-local creating (9s) warning: something is old
`;

it("summarizes an update's progress in one line", () => {
  expect(progressOf("Updating (local):\n")).toBe("");
  expect(progressOf(begun)).toBe("2 done; ready: 1 s of 300 s, waiting: slaves not registered yet: slave-000");
  expect(progressOf(`${begun} +  drover:index:ClusterReady ready created (5s) \n`)).toBe("3 done");
});

it("counts a step that Pulumi prints on the line of its progress dots", () => {
  expect(progressOf(`${begun}@ updating.... +  drover:index:ClusterReady ready created (5s) \n`)).toBe("3 done");
});

it("keeps the diagnostics and counts of the preview and the update, and omits successful steps", () => {
  const preview = "Previewing update (local):\n +  docker:index:Container ops100 create \nPolicies:\n    drover\n\n";
  const end = "Resources:\n    + 2 created\n";
  expect(summaryOf(preview + begun + end)).toBe(`Policies:\n    drover\n\n${end}`);
  expect(summaryOf("error: the stack is locked\n")).toBe("error: the stack is locked\n");
});

it("names a resource that is still waiting after a later one has finished", () => {
  const printed = [
    " ~  drover:index:GlusterVolume gv0 updating (2s) healing: 3 entries to go",
    " ~  drover:index:ClusterReady ready updating (0s) waiting for slaves",
    " ~  drover:index:ClusterReady ready updated (1s)",
  ];
  expect(progressOf(printed.join("\n"))).toBe("1 done; gv0: healing: 3 entries to go");
});

it("folds the lines about machines in a summary, and leaves other diagnostics alone", () => {
  const diagnostics = (lines: string[]) => `Diagnostics:\n${lines.map((line) => `    ${line}\n`).join("")}`;
  const errors = ["error: update failed (1)", "error: update failed (1)"];
  const slaves = ["slave-002", "slave-000", "slave-001"].map((name) => `${name}: restart edge (domain)`);
  expect(summaryOf(diagnostics([...slaves, ...errors]))).toBe(
    diagnostics(["slave-000 to slave-002: restart edge (domain)", ...errors]),
  );
});

it("repeats the progress of a long step once a minute", async () => {
  const stack = "selftest-progress";
  mkdirSync(stateDir, { recursive: true });
  vi.useFakeTimers();
  const [printed] = [process.stderr, process.stdout].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  onTestFinished(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
    rmSync(updateLog(stack));
  });
  vi.mocked(runPulumi).mockImplementation(async (_args, log) => {
    writeSync(log, begun);
    await vi.advanceTimersByTimeAsync(150_000);
    return 0;
  });
  await runUpdate(stack, ["up"]);
  expect(printed.mock.calls).toEqual(Array(3).fill([expect.stringContaining("2 done; ready:")]));
});
