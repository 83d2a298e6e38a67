import type { QueueEntry } from "@drover/lib/marathon/types";

export interface Resources {
  cpus: number;
  /** MB. */
  mem: number;
}

export interface Demand {
  /** The current number. */
  slaves: number;
  /** The minimum number, regardless of load. */
  held: number;
  /** The capacity of one slave. */
  slave: Resources;
  /** The total that tasks use. */
  used: Resources;
  /** The total that pending instances need. */
  waiting: Resources;
}

/** Scale in only if the utilization of the remaining slaves stays below this. */
const maxUtilization = 0.8;

const shortages: ReadonlySet<string> = new Set(["InsufficientCpus", "InsufficientMemory"]);

/** The resources of one instance. */
function needsOf({ app, pod }: QueueEntry): Resources {
  const parts = pod ? [pod.executorResources, ...pod.containers.map(({ resources }) => resources)] : [app];
  const sum = (of: keyof Resources) => parts.reduce((all, part) => all + (part?.[of] ?? 0), 0);
  return { cpus: sum("cpus"), mem: sum("mem") };
}

/** The resources of instances that are pending for lack of CPU or memory. More slaves would not help the others. */
export function waitingFor(queue: readonly QueueEntry[], slave: Resources): Resources {
  const sum = { cpus: 0, mem: 0 };
  for (const entry of queue) {
    const { rejectSummaryLastOffers } = entry.processedOffersSummary;
    const isShort = rejectSummaryLastOffers.some(({ reason, declined }) => declined > 0 && shortages.has(reason));
    const { cpus, mem } = needsOf(entry);
    if (!isShort || cpus > slave.cpus || mem > slave.mem) continue;
    sum.cpus += entry.count * cpus;
    sum.mem += entry.count * mem;
  }
  return sum;
}

/**
 * The target number: enough for the pending instances, or one fewer at low load, within the limits and at least
 * `held`.
 */
export function wantedSlaves(
  { slaves, held, slave, used, waiting }: Demand,
  limits: { min: number; max: number },
): number {
  const slavesFor = ({ cpus, mem }: Resources) => Math.max(cpus / slave.cpus, mem / slave.mem);
  const missing = Math.ceil(slavesFor(waiting));
  const enough = Math.ceil(slavesFor(used) / maxUtilization);
  const wanted = missing > 0 ? slaves + missing : Math.min(slaves, Math.max(slaves - 1, enough));
  return Math.max(held, Math.min(limits.max, Math.max(limits.min, wanted)));
}
