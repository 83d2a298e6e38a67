import { setTimeout as delay } from "node:timers/promises";
import { runningOutputs } from "../cli/cluster/outputs";
import { defaultEnvironment } from "../cli/environments";
import { stackEnvironment } from "../cli/pulumi/stack";
import { onMachine } from "../test/cluster/support/machine";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";

const targetMb = { core: 250, slave: 30 };

/** A minute covers four scrapes. */
const samples = 6;
const pauseMs = 10_000;

/** Prints "part kB" with the resident memory of each monitoring process, and of the containers' shims. */
const listProcesses = `
resident() { awk -v part=$1 '/^VmRSS:/ { print part, $2 }' /proc/$2/status; }
for name in prometheus alertmanager; do
  pid=$(docker inspect --format '{{.State.Pid}}' $name 2>/dev/null) || continue
  resident $name $pid
  resident shims $(awk '/^PPid:/ { print $2 }' /proc/$pid/status)
done
for name in node-exporter heal-metrics zookeeper-metrics; do
  pid=$(systemctl show --property=MainPID --value drover-$name)
  [ $pid = 0 ] || resident $name $pid
done`;

function partsMb(printed: string): Record<string, number> {
  const parts: Record<string, number> = {};
  for (const [, part = "", kilobytes] of printed.matchAll(/^(\S+) (\d+)$/gm)) {
    parts[part] = (parts[part] ?? 0) + Number(kilobytes) / 1024;
  }
  return parts;
}

const total = (parts: Record<string, number>) => Object.values(parts).reduce((sum, mb) => sum + mb, 0);

/** Measures the peak memory of the processes that `drover:monitoring` adds, on the default environment's cluster. */
export async function monitoring(): Promise<number> {
  const { name } = defaultEnvironment();
  if (!stackEnvironment(name).monitoring)
    throw new Error(`set drover:monitoring in ${name}, then run: drover up ${name}`);
  const outputs = await runningOutputs(name);
  const peak: Partial<Record<"core" | "slave", Record<string, number>>> = {};
  for (let sample = 0; sample < samples; sample++) {
    if (sample > 0) await delay(pauseMs);
    for (const { hostname, role } of outputs.machines) {
      const parts = partsMb(await onMachine(name, outputs, hostname, listProcesses));
      if (!parts["node-exporter"]) throw new Error(`node-exporter does not run on ${hostname}`);
      if (total(parts) > total(peak[role] ?? {})) peak[role] = parts;
    }
  }
  const rows = (["core", "slave"] as const).flatMap((role): Measured[] => [
    { what: `added to a ${role} machine`, unit: "MB", drover: total(peak[role] ?? {}), limit: targetMb[role] },
    ...Object.entries(peak[role] ?? {}).map(([part, drover]) => ({ what: `  ${part}`, unit: "MB" as const, drover })),
  ]);
  process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
  return rows.some(missesTarget) ? 1 : 0;
}
