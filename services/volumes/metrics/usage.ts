import { counter, gauge, type Metric, type Sample } from "@drover/lib/http/metrics";
import { taskOwner } from "@drover/lib/mesos/task-owner";

/** The resource usage of a container, or of an executor's processes. */
export interface Usage {
  /** Identifies the container or executor between readings. */
  key: string;
  /** The id of its task or executor. */
  id: string;
  /** Undefined if it is running but could not be measured this time. */
  reading?: { cpuSeconds: number; memoryBytes: number };
}

interface Total {
  labels: { app: string; job_name: string };
  cpuSeconds: number;
  memoryBytes: number;
}

/**
 * Sums tasks' usage by app and job, so that a new task adds no series. An app's CPU counter keeps rising when one of its
 * tasks exits, and is dropped with its last one.
 */
export class UsageTotals {
  /** The last CPU reading of each container and executor, if it has had one. Undefined before the first update. */
  private lastCpu: Map<string, number | undefined> | undefined;
  private totals = new Map<string, Total>();

  update(usages: readonly Usage[]): Metric[] {
    const lastCpu = new Map<string, number | undefined>();
    const totals = new Map<string, Total>();
    for (const { key, id, reading } of usages) {
      const { app = "", job = "" } = taskOwner(id);
      const owner = `${app} ${job}`;
      const carried = this.totals.get(owner)?.cpuSeconds ?? 0;
      const total = totals.get(owner) ?? { labels: { app, job_name: job }, cpuSeconds: carried, memoryBytes: 0 };
      totals.set(owner, total);
      // Only a new task counts from zero. The past of one that predates this process would show as a spike.
      const before = this.lastCpu?.has(key) === false ? 0 : this.lastCpu?.get(key);
      lastCpu.set(key, reading?.cpuSeconds ?? before);
      if (!reading) continue;
      total.cpuSeconds += Math.max(0, reading.cpuSeconds - (before ?? reading.cpuSeconds));
      total.memoryBytes += reading.memoryBytes;
    }
    this.lastCpu = lastCpu;
    this.totals = totals;
    const samples = (field: "cpuSeconds" | "memoryBytes") =>
      [...totals.values()].map((total): Sample => [total.labels, total[field]]);
    return [
      counter("drover_task_cpu_seconds_total", "CPU time of the tasks on this slave.", samples("cpuSeconds")),
      gauge("drover_task_memory_bytes", "Memory that the tasks on this slave use.", samples("memoryBytes")),
    ];
  }
}
