import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { descendantsOf } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestExecutors } from "./test/test-executors";

const NAME = "executors-upgrade";
const IMAGE = "debian:bookworm-slim";
const RECOVERY_MS = 30_000;

/** A task of each executor, which has its name. */
const ids = ["command", "container", "pod"];

let executors: TestExecutors;

const registration = () => waitFor("the agent", () => /registered with master/i.test(executors.agent.output), 30_000);

/** Starts the agent again with programs in another place. @returns when it went */
async function upgrade(version: string): Promise<number> {
  const { agent } = executors;
  agent.programs = join(agent.workDir, version);
  cpSync(await mesosPrograms(), agent.programs, { recursive: true, verbatimSymlinks: true });
  const went = Date.now();
  await executors.killAgent();
  agent.start();
  await registration();
  return went;
}

beforeAll(async () => {
  executors = await TestExecutors.start(NAME, { MESOS_RECOVERY_TIMEOUT: `${RECOVERY_MS}ms` });
  await registration();
  await upgrade("first");
  const command = { value: "while date; do sleep 0.1; done" };
  const parameters = [{ key: "label", value: `drover.test=${NAME}` }];
  const mesos = { image: { type: "DOCKER" as const, docker: { name: IMAGE } } };
  await executors.launch("command", { command });
  await executors.launch("container", { command, container: { type: "DOCKER", docker: { image: IMAGE, parameters } } });
  await executors.launchPod("pod", { pod: { command, container: { type: "MESOS", mesos } } });
  for (const id of ids) await executors.reached(id, "TASK_RUNNING");
}, 180_000);
afterAll(() => executors?.remove(), 60_000);

test.each(ids)("what runs a %s has at most 3 MB of its own", (id) => {
  const first = Number(readFileSync(join(executors.metaFolder(id), "pids/forked.pid"), "utf8"));
  const status = (pid: number) => {
    try {
      return readFileSync(`/proc/${pid}/status`, "utf8");
    } catch {
      // One of the task's, which has ended.
      return "";
    }
  };
  const helpers = [first, ...descendantsOf(first)].map(status).filter((text) => /^Name:\s+mesos-/.test(text));
  const kilobytes = helpers.map((text) => Number(/^RssAnon:\s+(\d+)/m.exec(text)?.[1]));
  console.log(`${id}: ${kilobytes.join(" + ")} kB`);
  expect(kilobytes.reduce((sum, each) => sum + each)).toBeLessThan(3 * 1024);
});

test("no task ends by an upgrade, nor when the agent is away again just as the time for that one is over", async () => {
  const former = executors.agent.programs;
  const firstAway = await upgrade("second");
  rmSync(former, { recursive: true });

  await delay(firstAway + RECOVERY_MS - 2_000 - Date.now());
  await executors.killAgent();
  await delay(firstAway + RECOVERY_MS + 2_000 - Date.now());
  executors.agent.start();
  await registration();

  for (const id of ids) {
    const written = () => executors.read(id, id === "pod" ? "tasks/pod/stdout" : "stdout").length;
    const before = written();
    await waitFor(`more output of the ${id}`, () => written() > before);
    await executors.kill(id, 0);
    expect((await executors.reached(id, "TASK_KILLED")).source).toBe("SOURCE_EXECUTOR");
  }
}, 180_000);
