import type { Amount, Capacity, SlaveUsage, TaskUsage } from "@drover/lib/mesos/usage";
import { type Command, Option } from "commander";
import { withCluster } from "../cluster/cluster";
import { clusterUsage } from "../cluster/usage";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { renderTable } from "../terminal/format";

const sortKeys = { memory: "memoryMb", cpu: "cpus" } as const;

type SortKey = keyof typeof sortKeys;

/** CPU use is an average over this time. */
const intervalMs = 1_000;

export function addTop(drover: Command): void {
  drover
    .command("top")
    .description("Show the CPU and memory that slaves and tasks use, against their limits.")
    .addOption(environmentOption())
    .addOption(
      new Option("--sort <key>", "list the largest tasks first").choices(Object.keys(sortKeys)).default("memory"),
    )
    .option("--json", "print JSON")
    .addHelpText("after", examples("top", "top --sort cpu", "top -e ci --json"))
    .action(exitsWith(top));
}

function top({ environment, sort, json }: { environment: string; sort: SortKey; json?: boolean }): Promise<number> {
  return withCluster(environment, async (cluster) => {
    const slaves = await clusterUsage(cluster, intervalMs);
    process.stdout.write(json ? `${JSON.stringify(slaves, null, 2)}\n` : renderUsage(slaves, sort));
    const failed = slaves.filter(({ error }) => error);
    for (const { name, error } of failed) process.stderr.write(`cannot measure the tasks on ${name}: ${error}\n`);
    return failed.length > 0 ? exitCodes.failed : 0;
  });
}

const cpus = (amount: number | undefined): string => amount?.toFixed(2) ?? "-";
const megabytes = (amount: number | undefined): string => (amount === undefined ? "-" : `${Math.round(amount)} MB`);

function ofLimit({ used, limit }: Amount): string {
  return used === undefined || !limit ? "-" : `${Math.round((100 * used) / limit)}%`;
}

/** Enough of a task's id to tell an app's instances apart. */
const shortId = ({ id }: TaskUsage): string => /([\da-f]{8})-[\da-f]{4}-/.exec(id)?.[1] ?? id;

/** Other frameworks choose their tasks' names, which could otherwise send escape sequences to the terminal. */
const printable = (text: string): string => text.replace(/\p{Cc}/gu, "?");

/** A table of the slaves, and one of the tasks. */
export function renderUsage(slaves: readonly SlaveUsage[], sort: SortKey): string {
  const cells = ({ used, allocated, total }: Capacity, format: typeof cpus) => [used, allocated, total].map(format);
  const slaveTable = renderTable([
    ["SLAVE", "TASKS", "CPUS", "ALLOCATED", "TOTAL", "MEMORY", "ALLOCATED", "TOTAL"],
    ...slaves.map((slave) => [
      slave.name,
      String(slave.tasks.length),
      ...cells(slave.cpus, cpus),
      ...cells(slave.memoryMb, megabytes),
    ]),
  ]);
  const size = (task: TaskUsage) => task[sortKeys[sort]].used ?? -1;
  const tasks = slaves.flatMap((slave) => slave.tasks).sort((a, b) => size(b) - size(a));
  if (tasks.length === 0) return `${slaveTable}\nNo task is running.\n`;
  const taskTable = renderTable([
    ["NAME", "TASK", "SLAVE", "CPUS", "REQUESTED", "LIMIT", "MEMORY", "LIMIT", "OF LIMIT"],
    ...tasks.map((task) => [
      printable(task.name),
      printable(shortId(task)),
      task.slave,
      ...[task.cpus.used, task.cpus.requested, task.cpus.limit].map(cpus),
      ...[task.memoryMb.used, task.memoryMb.limit].map(megabytes),
      ofLimit(task.memoryMb),
    ]),
  ]);
  return `${slaveTable}\n${taskTable}`;
}
