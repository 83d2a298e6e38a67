import type { Constraint } from "@drover/lib/marathon/app-types";
import { poll } from "@drover/lib/poll";
import { type RunningCluster, withCluster } from "../cli/cluster/cluster";
import { clusterUsage } from "../cli/cluster/usage";
import { computer } from "./computer";
import { markdownTable } from "./table";

const measuredMs = 15_000;
const [light, heavy] = [0.1, 0.3];
const target = { from: 2.5, to: 3.5 };

const kinds = {
  command: {},
  Docker: { container: { type: "DOCKER", docker: { image: "nginx:latest" } } },
};

type Kind = keyof typeof kinds;

const pairs: [light: Kind, heavy: Kind][] = [
  ["command", "command"],
  ["command", "Docker"],
  ["Docker", "command"],
];

/** The CPUs that two busy tasks get on one core. They stop by themselves if the benchmark is killed. */
async function shares(cluster: RunningCluster, pair: readonly Kind[]): Promise<number[]> {
  const slave = cluster.outputs.machines.find(({ role }) => role === "slave")?.address ?? "";
  const apps = pair.map((kind, index) => ({
    id: `/bench-${pair.join("-").toLowerCase()}-${index}`,
    cmd: "exec taskset -c 0 perl -e 'alarm 120; 1 while 1'",
    cpus: index === 0 ? light : heavy,
    mem: 32,
    constraints: [["hostname", "CLUSTER", slave] satisfies Constraint],
    ...kinds[kind],
  }));
  const measure = async (intervalMs: number) => {
    const tasks = (await clusterUsage(cluster, intervalMs)).flatMap((each) => each.tasks);
    const used = apps.map(({ id }) => tasks.find(({ app }) => app === id)?.cpus.used ?? 0);
    return used.includes(0) ? undefined : used;
  };
  try {
    for (const app of apps) await cluster.marathon.createApp(app);
    const used =
      (await poll(() => measure(500), { timeoutMs: 60_000, intervalMs: 200 })) && (await measure(measuredMs));
    if (!used) throw new Error(`${apps.map(({ id }) => id).join(" and ")} do not run`);
    return used;
  } finally {
    await Promise.allSettled(apps.map(({ id }) => cluster.marathon.deleteApp(id)));
  }
}

/** Measures how two busy tasks share one core, on the running cluster in DROVER_ENV, or else `local`. */
export function cpuWeights(): Promise<number> {
  return withCluster(process.env.DROVER_ENV ?? "local", async (cluster) => {
    const rows: string[][] = [];
    for (const pair of pairs) {
      const [low = 0, high = 0] = await shares(cluster, pair);
      const ratio = high / low;
      const verdict = ratio >= target.from && ratio <= target.to ? "met" : "MISSED";
      rows.push([`${pair[0]}: ${low.toFixed(2)}`, `${pair[1]}: ${high.toFixed(2)}`, ratio.toFixed(2), verdict]);
    }
    const head = [`cpus: ${light}`, `cpus: ${heavy}`, "ratio", `target: ${target.from} to ${target.to}`];
    process.stdout.write(`\n${computer()}\n\n${markdownTable(head, rows)}`);
    return rows.every((row) => row.at(-1) === "met") ? 0 : 1;
  });
}
