import * as z from "zod";
import { readDocker } from "../docker-engine";
import type { Usage } from "./usage";

const concurrency = 4;

/** The executors set this label to the task's id. */
const taskLabel = "mesos.task";

const listed = z.array(z.object({ Id: z.string(), Labels: z.record(z.string(), z.string()) }));

const statistics = z.object({
  cpu_stats: z.object({ cpu_usage: z.object({ total_usage: z.number() }) }),
  memory_stats: z.object({ usage: z.number(), stats: z.record(z.string(), z.number()).default({}) }),
});

/**
 * Measures the containers of tasks. Docker is the source because the Mesos agent reads only cgroup v1, and does not see
 * the containers of pods.
 * @param timeoutMs for all requests together
 * @throws Error if Docker does not list its containers
 */
export async function containerUsage(socketPath: string | undefined, timeoutMs: number): Promise<Usage[]> {
  const signal = AbortSignal.timeout(timeoutMs);
  const filters = encodeURIComponent(JSON.stringify({ label: [taskLabel] }));
  const containers = listed.parse(await readDocker(socketPath, `/containers/json?filters=${filters}`, signal));
  const usages = containers.map(({ Id, Labels }): Usage => ({ key: Id, id: Labels[taskLabel] ?? "" }));
  const pending = usages.values();
  const work = async () => {
    for (const usage of pending) {
      const path = `/containers/${usage.key}/stats?stream=false&one-shot=true`;
      usage.reading = readingOf(await readDocker(socketPath, path, signal).catch(() => undefined));
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return usages;
}

/** Memory excludes inactive file cache, like `docker stats`. A container that has just exited has no statistics. */
function readingOf(body: unknown): Usage["reading"] {
  const { data } = statistics.safeParse(body);
  if (!data) return undefined;
  const { usage, stats } = data.memory_stats;
  // The first name is from cgroup v1.
  const cache = stats.total_inactive_file ?? stats.inactive_file ?? 0;
  return { cpuSeconds: data.cpu_stats.cpu_usage.total_usage / 1e9, memoryBytes: Math.max(0, usage - cache) };
}
