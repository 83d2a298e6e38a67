import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { descendantsOf } from "@drover/lib/test/mesos-process";
import { mesosPrograms } from "@drover/lib/test/mesos-programs";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestExecutors } from "./test/test-executors";

const NAME = "executors-upgrade";
const IMAGE = "debian:bookworm-slim";
/** One task for each kind of executor. The executor has the task's id. */
const ids = ["command", "container", "pod"];

let executors: TestExecutors;

const registration = () => waitFor("the agent", () => /registered with master/i.test(executors.agent.output), 30_000);

/** Restarts the agent from a copy of the programs in a new folder. */
async function upgrade(version: string): Promise<void> {
  const { agent } = executors;
  agent.programs = join(agent.workDir, version);
  cpSync(await mesosPrograms(), agent.programs, { recursive: true, verbatimSymlinks: true });
  await executors.killAgent();
  agent.start();
  await registration();
}

beforeAll(async () => {
  executors = await TestExecutors.start(NAME);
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

it.each(ids)("the executor of a %s uses less than 3 MB of private memory", (id) => {
  const first = Number(readFileSync(join(executors.metaFolder(id), "pids/forked.pid"), "utf8"));
  const status = (pid: number) => {
    try {
      return readFileSync(`/proc/${pid}/status`, "utf8");
    } catch {
      // A process of the task has exited.
      return "";
    }
  };
  const helpers = [first, ...descendantsOf(first)].map(status).filter((text) => /^Name:\s+mesos-/.test(text));
  const kilobytes = helpers.map((text) => Number(/^RssAnon:\s+(\d+)/m.exec(text)?.[1]));
  console.log(`${id}: ${kilobytes.join(" + ")} kB`);
  expect(kilobytes.reduce((sum, each) => sum + each)).toBeLessThan(3 * 1024);
});

it("tasks survive an upgrade that deletes the previous programs", async () => {
  const previous = executors.agent.programs;
  await upgrade("second");
  rmSync(previous, { recursive: true });

  for (const id of ids) {
    const written = () => executors.read(id, id === "pod" ? "tasks/pod/stdout" : "stdout").length;
    const before = written();
    await waitFor(`more output of the ${id}`, () => written() > before);
    await executors.kill(id, 0);
    expect((await executors.reached(id, "TASK_KILLED")).source).toBe("SOURCE_EXECUTOR");
  }
}, 180_000);
