import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TestMesos } from "@drover/lib/test/mesos";
import { ServerProcess } from "@drover/lib/test/server-process";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { bundle } from "../../cli/images/bundle";
import type { State } from "./state";

const timeoutMs = 45_000;
let mesos: TestMesos;
let framework: ServerProcess;

beforeAll(async () => {
  mesos = await TestMesos.start("miner");
  await bundle({ miner: join(__dirname, "main.ts") }, mesos.directory);
}, 60_000);
afterAll(() => mesos?.remove(), 30_000);
afterEach(({ task }) => {
  if (task.result?.state === "fail") process.stdout.write(mesos.logs());
});

const stateFile = () => join(mesos.directory, "state.json");

function startFramework(): void {
  const environment = { MINER_MASTER: mesos.zk, MINER_STATE: stateFile(), MINER_DIFFICULTY: "12" };
  framework = new ServerProcess("the framework", 0, [join(mesos.directory, "miner.cjs")], environment);
  mesos.add(framework);
}

/** The ids of the running tasks, the pool first. */
async function running(): Promise<string[]> {
  const tasks = (await mesos.tasks()).filter(({ state }) => state === "TASK_RUNNING").map(({ id }) => id);
  return tasks.sort((a, b) => a.length - b.length || a.localeCompare(b));
}

/** Waits until both agents run a miner and the pool reports more than `count` shares. */
function moreSharesThan(count: number): Promise<{ shares: number }> {
  return waitFor(
    `more than ${count} shares`,
    async () => {
      const { pool } = JSON.parse(readFileSync(stateFile(), "utf8")) as State;
      const response = await fetch(`http://${pool?.host}:${pool?.ports[1]}`);
      const statistics = (await response.json()) as { shares: number };
      return (await running()).length === 3 && statistics.shares > count && statistics;
    },
    timeoutMs,
  );
}

it("the pool and miners survive master and framework restarts, and are relaunched when the pool dies", async () => {
  // The state of a framework that exited before Mesos received its first launch.
  const pool = { taskId: "pool-never-launched", agentId: "none", host: "127.0.0.1", ports: [1, 2] };
  writeFileSync(stateFile(), JSON.stringify({ pool } satisfies State));
  startFramework();
  const { shares } = await moreSharesThan(0);
  const tasks = await running();

  await framework.end("SIGKILL");
  await mesos.replaceMaster();
  startFramework();
  await waitFor(
    "the pool to be known again",
    () => framework.output.includes("the pool is counting shares"),
    timeoutMs,
  );
  await moreSharesThan(shares);
  expect(await running()).toEqual(tasks);

  await mesos.replaceMaster();
  await waitFor("a second subscription", () => framework.output.split("subscribed").length > 2, timeoutMs);
  expect(await running()).toEqual(tasks);

  await killPool(tasks[0] ?? "");
  const next = await waitFor(
    "other tasks",
    async () => {
      const now = await running();
      return now.length === 3 && now.every((id) => !tasks.includes(id)) && now;
    },
    timeoutMs,
  );
  expect(next.every((id) => id.startsWith(next[0] ?? ""))).toBe(true);
  await moreSharesThan(0);
}, 180_000);

/** Kills the pool's container to simulate a machine failure. */
async function killPool(taskId: string): Promise<void> {
  for (const agent of mesos.agents) {
    const containers = await agent.json<{ executor_id: string; container_id: string }[]>("/containers");
    for (const { container_id } of containers.filter(({ executor_id }) => executor_id === taskId)) {
      await agent.call({ type: "KILL_CONTAINER", kill_container: { container_id: { value: container_id } } });
    }
  }
}
