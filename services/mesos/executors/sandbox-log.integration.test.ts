import { readdirSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import type { Line, LogEntry, LogOptions } from "@drover/lib/mesos/logs/entry";
import { readLogs } from "@drover/lib/mesos/logs/read-logs";
import { agentSandbox, taskDirectory } from "@drover/lib/mesos/sandbox";
import { isTerminal } from "@drover/lib/mesos/types";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestExecutors } from "./test/test-executors";

let executors: TestExecutors;
beforeAll(async () => {
  executors = await TestExecutors.start("executors-logs");
}, 90_000);
afterAll(() => executors?.remove());

const smallFiles = { variables: [{ name: "CONTAINER_LOGGER_MAX_STDOUT_SIZE", value: "4KB" }] };

/** Reads a task's log through the agent, as the command does. */
async function read(
  [executorId, taskId = executorId]: [string, string?],
  options: LogOptions,
  onEntry: (entry: LogEntry) => void = () => {},
): Promise<LogEntry[]> {
  const frameworkId = /frameworks\/([^/]+)/.exec(executors.sandbox(executorId))?.[1] ?? "";
  const dial = async () => connect(executors.agent.port, "127.0.0.1");
  const sandbox = agentSandbox(dial, "127.0.0.1", taskDirectory(frameworkId, taskId));
  const entries: LogEntry[] = [];
  const findTasks = async () => {
    const hasEnded = executors.statesOf(taskId).some(isTerminal);
    return { tasks: [{ taskId, name: "task", sandbox, hasEnded }], isOpen: false };
  };
  await readLogs(findTasks, options, (batch) => {
    entries.push(...batch);
    batch.forEach(onEntry);
  });
  return entries;
}

const textsOf = (entries: LogEntry[]): string[] => entries.map((it) => ("text" in it ? it.text : it.notice));

it("both streams of a pod's container are read in their order, with their times", async () => {
  const uuid = "aaaaaaaa-0000-0000-0000-000000000000";
  const [executorId, taskId] = [`instance-pod.${uuid}`, `pod.instance-${uuid}.main.1`];
  const awaitLine = (text: string, file: string) => `until grep -q ${text} ${file}; do sleep 0.01; done`;
  const value = `echo a; ${awaitLine("a", "stdout")}; echo b >&2; ${awaitLine("b", "stderr")}; printf c`;
  const startedAtMs = Date.now();
  await executors.launchPod(executorId, { [taskId]: { command: { value } } });
  await executors.reached(taskId, "TASK_FINISHED");
  const lines = (await read([executorId, taskId], { lines: 3, follow: false })) as Line[];
  expect(lines.map(({ stream, text }) => `${stream} ${text}`)).toEqual(["stdout a", "stderr b", "stdout c"]);
  expect(lines.filter(({ timeMs = 0 }) => timeMs < startedAtMs || timeMs > Date.now())).toEqual([]);
});

it("following loses no line across rotations, and a later reader is told what is gone", async () => {
  // Each batch nearly fills a file, and waits until the reader has it.
  const value = `for n in 1 2 3 4 5; do seq -f "$n %03g ${"x".repeat(30)}" 100; until [ -e read-$n ]; do sleep 0.05; done; done`;
  await executors.launch("rotating", { command: { value, environment: smallFiles } });
  await executors.reached("rotating", "TASK_RUNNING");
  const followed = await read(["rotating"], { lines: Infinity, follow: true }, (entry) => {
    const batch = "text" in entry && /^(\d) 100 /.exec(entry.text)?.[1];
    if (batch) writeFileSync(join(executors.sandbox("rotating"), `read-${batch}`), "");
  });
  const written = Array.from({ length: 500 }, (_, n) => {
    return `${Math.floor(n / 100) + 1} ${String((n % 100) + 1).padStart(3, "0")} ${"x".repeat(30)}`;
  });
  expect(textsOf(followed)).toEqual(written);
  expect(textsOf(await read(["rotating"], { lines: 1000, follow: false }))).toEqual([
    "10.8 kB of stdout are missing here, because the log was rotated",
    ...written.slice(300),
  ]);
  expect(readdirSync(join(executors.sandbox("rotating"), ".drover-log"))).toHaveLength(6);
}, 60_000);

it("a task that truncates its output or deletes the index stays readable", async () => {
  const written = (text: string) => `echo ${text}; until grep -q ${text} stdout; do sleep 0.01; done`;
  await executors.launch("truncating", { command: { value: `${written("old")}; : >stdout; echo new` } });
  await executors.launch("tidy", { command: { value: `${written("old")}; rm -r .drover-log; echo new` } });
  for (const id of ["truncating", "tidy"]) await executors.reached(id, "TASK_FINISHED");
  expect(textsOf(await read(["truncating"], { lines: 9, follow: false }))).toEqual([
    expect.stringContaining("4 bytes of stdout are missing"),
    "new",
  ]);
  expect(textsOf(await read(["tidy"], { lines: 9, follow: false }))).toEqual(["old", "new"]);
});
