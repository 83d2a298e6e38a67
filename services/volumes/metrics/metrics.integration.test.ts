import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { scrapeCollector } from "@drover/lib/test/promtool";
import { expect, it, onTestFinished } from "vitest";
import { containerUsage } from "./container-usage";
import { processUsage } from "./process-usage";
import { type SlaveSources, slaveMetrics } from "./slave-metrics";
import { type Usage, UsageTotals } from "./usage";

const uuid = "0b0e2f6c-51a4-4a4e-9a55-3d1d0a3c7f10";
const webTask = `shop_web.instance-${uuid}._app.1`;

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "usage-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it("an app's CPU counter rises across its tasks' exits, and its series ends with its last task", () => {
  const totals = new UsageTotals();
  const cpu = (tasks: Record<string, number | undefined>) => {
    const usages = Object.entries(tasks).map(
      ([key, cpuSeconds]): Usage => ({
        key,
        id: webTask,
        reading: cpuSeconds ? { cpuSeconds, memoryBytes: 1 } : undefined,
      }),
    );
    return totals.update(usages)[0]?.value;
  };
  const web = (seconds: number) => [[{ app: "/shop/web", job_name: "" }, seconds]];
  expect(cpu({ old: 500, unmeasured: undefined })).toEqual(web(0));
  expect(cpu({ old: 502, unmeasured: 900, new: 1 })).toEqual(web(3));
  expect(cpu({ new: undefined })).toEqual(web(3));
  expect(cpu({ new: 5 })).toEqual(web(7));
  expect(cpu({})).toEqual([]);
});

it("reads Docker's statistics for cgroup v1 and v2, and tolerates a container that has exited", async () => {
  const cpu_stats = { cpu_usage: { total_usage: 2.5e9 } };
  const statistics: Record<string, unknown> = {
    v1: { cpu_stats, memory_stats: { usage: 900, stats: { total_inactive_file: 300, inactive_file: 100 } } },
    v2: { cpu_stats, memory_stats: { usage: 900, stats: { inactive_file: 100 } } },
    exited: { cpu_stats, memory_stats: {} },
  };
  const containers = [...Object.keys(statistics), "removed"].map((Id) => ({ Id, Labels: { "mesos.task": webTask } }));
  const docker = new Router()
    .on("GET", "/containers/json", () => json(containers))
    .on("GET", "/containers/:id/stats", ({ params: { id = "" } }) =>
      json(statistics[id] ?? {}, statistics[id] ? 200 : 404),
    );
  const socket = join(temporaryFolder(), "docker.sock");
  const server = createServer(docker.handle).listen(socket);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  expect((await containerUsage(socket, 60_000)).map(({ reading }) => reading)).toEqual([
    { cpuSeconds: 2.5, memoryBytes: 600 },
    { cpuSeconds: 2.5, memoryBytes: 800 },
    undefined,
    undefined,
  ]);
});

it("measures the processes in an executor's sandbox, and no others", async () => {
  const folder = temporaryFolder();
  const cwd = join(folder, "frameworks/F0/executors/ct:1:0:report:/runs/c1");
  mkdirSync(cwd, { recursive: true });
  const program = `const held = Buffer.alloc(64 << 20, 1);
    while (process.cpuUsage().user < 200000);
    console.log(held.length);
    process.stdin.resume();`;
  const task = spawn(process.execPath, ["-e", program], { cwd, detached: true });
  onTestFinished(() => void task.kill());
  await once(task.stdout, "data");
  for (const pid of [task.pid, process.pid]) symlinkSync(`/proc/${pid}`, join(folder, String(pid)));
  const usages = await processUsage(folder);
  expect(usages).toMatchObject([{ key: "c1", id: "ct:1:0:report:" }]);
  expect(usages[0]?.reading?.cpuSeconds).toBeGreaterThan(0.15);
  expect(usages[0]?.reading?.memoryBytes).toBeGreaterThan(64 << 20);
});

it("sums tasks by app and job, and still reports the volumes while Docker is down", async () => {
  const usage = (id: string): Usage => ({ key: id, id, reading: { cpuSeconds: 1, memoryBytes: 10 } });
  const sources: SlaveSources = {
    attachedCount: () => 2,
    sharedVolume: async () => ({ sizeGb: 2, usedGb: 1, copies: 3, reached: 2 }),
    containers: async () => [webTask, `pod.instance-${uuid}.main.1`, "spark-1", "spark-2"].map(usage),
    processes: async () => [`instance-pod.${uuid}`, "ct:1:0:report:--all"].map(usage),
  };
  expect(await scrapeCollector(slaveMetrics(sources))).toMatchObject({
    drover_task_usage_up: 1,
    'drover_task_memory_bytes{app="/shop/web",job_name=""}': 10,
    'drover_task_memory_bytes{app="/pod",job_name=""}': 20,
    'drover_task_memory_bytes{app="",job_name="report"}': 10,
    'drover_task_memory_bytes{app="",job_name=""}': 20,
  });
  const containers = () => Promise.reject(new Error("Docker is down"));
  expect(await scrapeCollector(slaveMetrics({ ...sources, containers }))).toMatchObject({
    drover_task_usage_up: 0,
    drover_block_volumes_attached: 2,
    drover_shared_volume_reachable_replicas: 2,
  });
});
