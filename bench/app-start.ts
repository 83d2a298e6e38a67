import { setTimeout as delay } from "node:timers/promises";
import { isTerminal, type TaskState } from "@drover/lib/mesos/types";
import { poll } from "@drover/lib/poll";
import { type RunningCluster, withCluster } from "../cli/cluster/cluster";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";
import { median } from "./timing";

const rounds = 9;
const pollMs = 20;
const settleMs = 1_500;
const timeoutMs = 60_000;

/** Targets in seconds. */
const limits = { command: 0.8, twenty: 5 };

const small = { cpus: 0.05, mem: 16, cmd: "exec sleep 1000" };

/** Milliseconds from posting an app until all its instances run. Removes the app afterwards. */
export async function startMs({ marathon }: RunningCluster, app: { id: string; instances?: number }): Promise<number> {
  const started = performance.now();
  await marathon.createApp({ ...small, ...app });
  const running = async () => (await marathon.tasks(app.id)).filter(({ state }) => state === "TASK_RUNNING").length;
  while ((await running()) < (app.instances ?? 1)) {
    if (performance.now() - started > timeoutMs) throw new Error(`${app.id} does not run after ${timeoutMs / 1000} s`);
    await delay(pollMs);
  }
  const taken = performance.now() - started;
  await marathon.deleteApp(app.id);
  return taken;
}

/** The median of several sequential starts. */
async function medianMs(cluster: RunningCluster, name: string, more: object): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < rounds; round++) {
    times.push(await startMs(cluster, { id: `/bench-${name}-${round}`, ...more }));
  }
  return times.sort((a, b) => a - b)[Math.floor(rounds / 2)] ?? 0;
}

/** The median seconds until this many command tasks run. Each start waits until the previous one's tasks are gone. */
export async function commandStartSeconds(cluster: RunningCluster, instances: number): Promise<number> {
  const name = `bench-start-${instances}`;
  const areGone = async () => {
    const { frameworks } = await cluster.request<{ frameworks: { tasks: { id: string; state: TaskState }[] }[] }>(
      "mesos",
      "/frameworks",
    );
    return !frameworks.some(({ tasks }) => tasks.some(({ id, state }) => id.startsWith(name) && !isTerminal(state)));
  };
  const times: number[] = [];
  for (let round = 0; round < (instances < 100 ? 15 : 5); round++) {
    times.push(await startMs(cluster, { id: `/${name}-${round}`, instances }));
    if (!(await poll(areGone, { timeoutMs, intervalMs: 500 }))) {
      throw new Error(`the benchmark's tasks still run after ${timeoutMs / 1000} s`);
    }
    // Executors exit, and their resources are offered again.
    await delay(settleMs);
  }
  return median(times) / 1000;
}

/** Measures task start latency on the running cluster `local`. */
export function appStart(): Promise<number> {
  return withCluster("local", async (cluster) => {
    const container = { type: "DOCKER", docker: { image: "nginx:latest" } };
    const command = await medianMs(cluster, "command", {});
    const docker = await medianMs(cluster, "docker", { container });
    const twenty = await startMs(cluster, { id: "/bench-twenty", instances: 20 });
    const row = (what: string, ms: number, limit?: number): Measured => {
      return { what, unit: "s", drover: ms / 1000, limit };
    };
    const rows = [
      row(`a command, median of ${rounds}`, command, limits.command),
      row(`a Docker container, median of ${rounds}`, docker),
      row("20 commands on two slaves", twenty, limits.twenty),
    ];
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  });
}
