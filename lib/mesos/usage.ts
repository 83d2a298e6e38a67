import { type TaskOwner, taskOwner } from "./task-owner";
import type { Resource } from "./types";

export interface AgentAddress {
  id: string;
  hostname: string;
  /** "slave(1)@10.0.0.20:5051" */
  pid: string;
}

/** Gets parsed JSON from the leading master and from agents. */
export interface UsageSource {
  master<T>(path: string): Promise<T>;
  agent<T>(agent: AgentAddress, path: string): Promise<T>;
}

/** `used` is undefined if it could not be measured, and `limit` if there is none. */
export interface Amount {
  used?: number;
  requested: number;
  limit?: number;
}

/** A sandbox or persistent volume with a declared size. */
export interface DiskUsage {
  /** The volume's path in the task. Undefined for the sandbox. */
  volume?: string;
  /** Undefined if the folder takes too long to measure, or the agent measures no disks. */
  usedMb?: number;
  limitMb: number;
}

/** A task, or the sum of the tasks that share an executor, such as a pod's instance. */
export interface TaskUsage extends TaskOwner {
  /** The executor's id, which is the task's for a single task. */
  id: string;
  taskIds: string[];
  /** The app, pod or job, or else the task's name. */
  name: string;
  slave: string;
  cpus: Amount;
  /** Without the file cache, which the kernel frees before it kills a task. */
  memoryMb: Amount;
  disks: DiskUsage[];
  processes?: number;
  threads?: number;
  /** Whether it runs under the slave's task limits; one that started before they were on does not. Undefined if unknown. */
  isLimited?: boolean;
}

export interface Capacity {
  /** By all tasks that could be measured. */
  used?: number;
  allocated: number;
  total: number;
}

export interface SlaveUsage {
  id: string;
  name: string;
  /** Why nothing was measured. */
  error?: string;
  cpus: Capacity;
  memoryMb: Capacity;
  tasks: TaskUsage[];
}

type Scalars = Partial<Record<"cpus" | "mem" | "disk", number>>;

interface MasterTask {
  id: string;
  name: string;
  framework_id: string;
  /** Empty for a task with its own executor. */
  executor_id?: string;
  slave_id: string;
  state: string;
  resources: Scalars;
  limits?: Partial<Record<"cpus" | "mem", number | "Infinity">>;
}

interface RunningTask extends MasterTask {
  /** A framework's own executor has no memory or disk limit. */
  hasCustomExecutor: boolean;
}

interface MasterSlave extends AgentAddress {
  active: boolean;
  deactivated?: boolean;
  attributes: Record<string, string | number>;
  resources: Scalars;
  used_resources: Scalars;
  used_resources_full?: Resource[];
}

interface MasterState {
  slaves: MasterSlave[];
  frameworks: { tasks: MasterTask[]; executors?: { executor_id: string; type?: string }[] }[];
}

interface Statistics {
  timestamp: number;
  cpus_user_time_secs?: number;
  cpus_system_time_secs?: number;
  mem_anon_bytes?: number;
  mem_rss_bytes?: number;
  /** Agents report it only for tasks under their limits. */
  mem_file_bytes?: number;
  processes?: number;
  threads?: number;
  disk_used_bytes?: number;
  disk_statistics?: { persistence?: { id: string }; used_bytes?: number }[];
}

/** An agent's statistics by {@link executorKey}. */
type Sample = ReadonlyMap<string, Statistics>;

/** The executors raise a lower memory limit to this. */
const minMemoryLimitMb = 32;

const executorKey = (framework: string, executor: string): string => `${framework}/${executor}`;
const sum = (amounts: readonly number[]): number => amounts.reduce((total, amount) => total + amount, 0);
const inMb = (bytes: number | undefined): number | undefined => (bytes === undefined ? undefined : bytes / 2 ** 20);

/** Mesos counts in thousandths, and a sum of floats would show their rounding errors. */
const sumOfScalars = (amounts: readonly number[]): number => Math.round(sum(amounts) * 1000) / 1000;

/**
 * Reads what every running task uses, against what it requested and may use. It needs no monitoring. An agent of
 * release 0.2.0 or earlier does not measure Docker tasks on cgroup v2, or any disk.
 * @param intervalMs the time over which CPU use is averaged; with 0, it is not measured
 */
export async function readUsage(source: UsageSource, { intervalMs = 1_000 } = {}): Promise<SlaveUsage[]> {
  const { slaves, frameworks } = await source.master<MasterState>("/state");
  const running = frameworks
    .flatMap(({ tasks, executors = [] }): RunningTask[] => {
      const custom = new Set(executors.filter(({ type }) => type !== "DEFAULT").map(({ executor_id }) => executor_id));
      return tasks.map((task) => ({ ...task, hasCustomExecutor: custom.has(task.executor_id ?? "") }));
    })
    .filter(({ state }) => /^TASK_(RUNNING|KILLING)$/.test(state));
  const tasksBySlave = groupBy(running, ({ slave_id }) => slave_id);
  // A slave that was replaced stays listed until its timeout.
  const present = slaves.filter(({ id, active, deactivated }) => active || deactivated || tasksBySlave.has(id));
  const usages = await Promise.all(
    present.map(async (slave) => {
      const tasks = tasksBySlave.get(slave.id) ?? [];
      try {
        return slaveUsage(slave, tasks, tasks.length > 0 ? await sample(source, slave, intervalMs) : []);
      } catch (error) {
        return { ...slaveUsage(slave, tasks, []), error: (error as Error).message };
      }
    }),
  );
  return usages.sort((a, b) => a.name.localeCompare(b.name));
}

/** @returns the latest sample, then the earlier one */
async function sample(source: UsageSource, slave: MasterSlave, intervalMs: number): Promise<Sample[]> {
  const take = async (): Promise<Sample> => {
    type Entry = { framework_id: string; executor_id: string; statistics: Statistics };
    const entries = await source.agent<Entry[]>(slave, "/monitor/statistics");
    return new Map(entries.map((entry) => [executorKey(entry.framework_id, entry.executor_id), entry.statistics]));
  };
  const first = await take();
  if (intervalMs === 0) return [first];
  // Not node:timers, because the console's page imports this file's types.
  await new Promise((resolve) => setTimeout(resolve, intervalMs));
  return [await take(), first];
}

function slaveUsage(slave: MasterSlave, running: readonly RunningTask[], [now, before]: readonly Sample[]): SlaveUsage {
  const name = String(slave.attributes.drover_machine ?? slave.attributes.machine ?? slave.hostname);
  const byExecutor = groupBy(running, (task) => executorKey(task.framework_id, task.executor_id || task.id));
  const tasks = [...byExecutor].map(([key, members]): TaskUsage => {
    const id = key.slice(key.indexOf("/") + 1);
    const owner = taskOwner(id);
    const statistics = now?.get(key);
    const isCustom = members.some(({ hasCustomExecutor }) => hasCustomExecutor);
    const noLimit = isCustom && { limit: undefined };
    return {
      id,
      taskIds: members.map((task) => task.id),
      ...owner,
      name: owner.app?.slice(1) ?? owner.job ?? members[0]?.name ?? id,
      slave: name,
      cpus: { used: cpusBetween(before?.get(key), statistics), ...declared(members, "cpus"), ...noLimit },
      memoryMb: {
        used: inMb(statistics?.mem_anon_bytes ?? statistics?.mem_rss_bytes),
        ...declared(members, "mem"),
        ...noLimit,
      },
      disks: isCustom ? [] : disksOf(members, statistics, slave.used_resources_full ?? []),
      processes: statistics?.processes,
      threads: statistics?.threads,
      isLimited: statistics?.mem_anon_bytes === undefined ? undefined : statistics.mem_file_bytes !== undefined,
    };
  });
  const capacity = (field: "cpus" | "memoryMb", resource: "cpus" | "mem"): Capacity => {
    const measured = tasks.flatMap((task) => task[field].used ?? []);
    return {
      used: measured.length > 0 || tasks.length === 0 ? sum(measured) : undefined,
      allocated: slave.used_resources[resource] ?? 0,
      total: slave.resources[resource] ?? 0,
    };
  };
  return { id: slave.id, name, cpus: capacity("cpus", "cpus"), memoryMb: capacity("memoryMb", "mem"), tasks };
}

function cpusBetween(before: Statistics | undefined, now: Statistics | undefined): number | undefined {
  if (!before || !now || now.timestamp <= before.timestamp) return undefined;
  const seconds = ({ cpus_user_time_secs: user = 0, cpus_system_time_secs: system = 0 }: Statistics) => user + system;
  return Math.max(0, seconds(now) - seconds(before)) / (now.timestamp - before.timestamp);
}

/** Without `resourceLimits`, memory is limited to the request, and CPU time only by its weight. */
function declared(tasks: readonly MasterTask[], resource: "cpus" | "mem"): Omit<Amount, "used"> {
  const limitOf = ({ resources, limits }: MasterTask): number =>
    resource === "cpus"
      ? Number(limits?.cpus ?? Number.POSITIVE_INFINITY)
      : Math.max(Number(limits?.mem ?? 0), resources.mem ?? 0, minMemoryLimitMb);
  const limit = sumOfScalars(tasks.map(limitOf));
  return {
    requested: sumOfScalars(tasks.map(({ resources }) => resources[resource] ?? 0)),
    limit: Number.isFinite(limit) ? limit : undefined,
  };
}

/** @param allocated the slave's resources in use, which have the volumes' sizes */
function disksOf(
  tasks: readonly MasterTask[],
  statistics: Statistics | undefined,
  allocated: readonly Resource[],
): DiskUsage[] {
  const volumes = (statistics?.disk_statistics ?? []).flatMap(({ persistence, used_bytes }): DiskUsage[] => {
    const { disk, scalar } =
      allocated.find((each) => persistence && each.disk?.persistence?.id === persistence.id) ?? {};
    return disk?.volume && scalar
      ? [{ volume: disk.volume.container_path, usedMb: inMb(used_bytes), limitMb: scalar.value }]
      : [];
  });
  // The master adds a task's volumes to its `disk`.
  const declared = tasks.map(({ resources }) => resources.disk ?? 0);
  const limitMb = sumOfScalars([...declared, ...volumes.map((volume) => -volume.limitMb)]);
  const isLimited = limitMb > 0 && !declared.includes(0);
  return [...(isLimited ? [{ usedMb: inMb(statistics?.disk_used_bytes), limitMb }] : []), ...volumes];
}

/** Node.js 20 lacks Map.groupBy. */
function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return groups;
}
