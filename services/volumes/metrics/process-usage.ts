import { readdir, readFile, readlink } from "node:fs/promises";
import { join } from "node:path";
import type { Usage } from "./usage";

/** The units of /proc/<pid>/stat on x86-64. */
const ticksPerSecond = 100;
const pageBytes = 4096;

/** The agent starts each executor in its sandbox, as the leader of a new session. */
const sandbox = /\/frameworks\/[^/]+\/executors\/([^/]+)\/runs\/([^/]+)$/;

interface Process {
  name: string;
  parent: number;
  session: number;
  /** Includes the children that have exited. */
  cpuSeconds: number;
  memoryBytes: number;
}

/**
 * Measures tasks that have no container: the processes below each executor. Memory is their resident size.
 * Files are read one at a time, so that a process stuck on a dead mount cannot exhaust the threads that fencing needs.
 */
export async function processUsage(procFolder: string): Promise<Usage[]> {
  const processes = new Map<number, Process>();
  const sandboxes = new Map<number, Pick<Usage, "key" | "id">>();
  for (const pid of (await readdir(procFolder)).filter((name) => /^\d+$/.test(name))) {
    const process = await readFile(join(procFolder, pid, "stat"), "utf8").then(parseStat, () => undefined);
    if (!process) continue;
    processes.set(Number(pid), process);
    if (process.session !== Number(pid)) continue;
    const [, id, key] = sandbox.exec(await readlink(join(procFolder, pid, "cwd")).catch(() => "")) ?? [];
    if (id && key) sandboxes.set(process.session, { key, id });
  }
  const usages = new Map<string, Required<Usage>>();
  for (const process of processes.values()) {
    // Drover's executors and their helpers are overhead. A custom executor may do the work itself.
    if (process.name.startsWith("mesos-")) continue;
    const owner = lineage(process, processes)
      .map(({ session }) => sandboxes.get(session))
      .findLast(Boolean);
    if (!owner) continue;
    const usage = usages.get(owner.key) ?? { ...owner, reading: { cpuSeconds: 0, memoryBytes: 0 } };
    usage.reading.cpuSeconds += process.cpuSeconds;
    usage.reading.memoryBytes += process.memoryBytes;
    usages.set(owner.key, usage);
  }
  return [...usages.values()];
}

/** A process and its ancestors. A pid that was reused during the scan could form a cycle. */
function lineage(process: Process, all: ReadonlyMap<number, Process>): Process[] {
  const found = new Set<Process>();
  for (let next: Process | undefined = process; next && !found.has(next); next = all.get(next.parent)) found.add(next);
  return [...found];
}

/** The name may contain spaces and parentheses. Fields are numbered as in proc_pid_stat(5). */
function parseStat(text: string): Process {
  const end = text.lastIndexOf(")");
  const fields = text.slice(end + 2).split(" ");
  const field = (number: number) => Number(fields[number - 3]) || 0;
  return {
    name: text.slice(text.indexOf("(") + 1, end),
    parent: field(4),
    session: field(6),
    cpuSeconds: (field(14) + field(15) + field(16) + field(17)) / ticksPerSecond,
    memoryBytes: field(24) * pageBytes,
  };
}
