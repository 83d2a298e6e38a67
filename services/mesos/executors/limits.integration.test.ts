import type { ContainerInfo } from "@drover/lib/mesos/types";
import { waitFor } from "@drover/lib/test/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestExecutors } from "./test/test-executors";

// This agent runs on the host, so it creates no cgroups. test/cluster/36-task-limits.test.ts covers those.
const NAME = "executors-limits";
const IMAGE = "debian:bookworm-slim";
const MB = 2 ** 20;

let executors: TestExecutors;

beforeAll(async () => {
  executors = await TestExecutors.start(NAME, { DROVER_ENFORCE_DISK: "true" });
}, 90_000);
afterAll(() => executors?.remove());

const write = (file: string, megabytes: number) => `dd if=/dev/zero of=${file} bs=1M count=${megabytes} 2>/dev/null`;

it.concurrent("a task that exceeds its `disk` fails at once, and one within it does not", async () => {
  await executors.launch("full", { disk: 2, command: { value: `trap '' TERM; ${write("a", 3)}; sleep 900` } });
  // Longer than the time between measurements. Links and holes take no space.
  const within = `${write("a", 1)}; ln a b; ln a c; ln -s /usr/bin/perl d; truncate -s 1G e; sleep 7`;
  await executors.launch("within", { disk: 2, command: { value: within } });
  await executors.launch("undeclared", { command: { value: `${write("a", 3)}; sleep 7` } });
  expect(await executors.reached("full", "TASK_FAILED")).toMatchObject({
    reason: "REASON_CONTAINER_LIMITATION_DISK",
    message: "Disk usage (4 MB) exceeds quota (2 MB)",
  });
  expect(executors.statesOf("full")).not.toContain("TASK_KILLING");
  for (const id of ["within", "undeclared"]) await executors.reached(id, "TASK_FINISHED");
});

it.concurrent("a pod's task has its own `disk`, and a shared volume has the whole pod's", async () => {
  const source = { type: "SANDBOX_PATH", sandbox_path: { type: "PARENT", path: "shared" } } as const;
  const container: ContainerInfo = { type: "MESOS", volumes: [{ container_path: "data", mode: "RW", source }] };
  const writing = (file: string, megabytes: number) => ({ value: `${write(file, megabytes)}; sleep 900` });
  await executors.launchPod("own", { writer: { disk: 2, command: writing("a", 3) } });
  await executors.launchPod("shared", { sharer: { disk: 2, command: writing("data/a", 13), container } });
  expect((await executors.reached("writer", "TASK_FAILED")).message).toMatch(/exceeds quota \(2 MB\)$/);
  expect((await executors.reached("sharer", "TASK_FAILED")).message).toMatch(/quota \(12 MB\) of volume data$/);
});

it.concurrent("/monitor/statistics has commands, Docker tasks, and all containers of a pod", async () => {
  const hold = "exec perl -e '$x = q(a); $x x= 12 << 20; 1 while (times)[0] < 0.1; sleep 900'";
  const command = { value: `${write("$MESOS_SANDBOX/a", 1)}; ${hold}` };
  const docker = { image: IMAGE, parameters: [{ key: "label", value: `drover.test=${NAME}` }] };
  const mesos = { image: { type: "DOCKER" as const, docker: { name: IMAGE } } };
  await executors.launch("command", { command });
  await executors.launch("ct:1:0:docker:", { command, container: { type: "DOCKER", docker } });
  await executors.launchPod("pod", { plain: { command }, boxed: { command, container: { type: "MESOS", mesos } } });
  for (const [id, tasks] of Object.entries({ command: 1, "ct:1:0:docker:": 1, pod: 2 })) {
    const statistics = await waitFor(
      `the usage of ${id}`,
      async () => {
        type Entry = { executor_id: string; statistics: Record<string, number> };
        const entries = await executors.agent.json<Entry[]>("/monitor/statistics");
        const found = entries.find(({ executor_id }) => executor_id === id)?.statistics ?? {};
        const { mem_anon_bytes: memory = 0, cpus_user_time_secs: cpu = 0 } = found;
        return memory > tasks * 12 * MB && cpu > tasks * 0.05 ? found : undefined;
      },
      60_000,
    );
    expect(statistics.mem_anon_bytes).toBeLessThan(tasks * 20 * MB);
    expect(Math.floor((statistics.disk_used_bytes ?? 0) / MB)).toBe(tasks);
    expect(statistics.mem_limit_bytes).toBeGreaterThanOrEqual(32 * MB);
  }
});
