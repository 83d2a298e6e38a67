import type { Logger } from "@drover/lib/log";
import type { MasterSocket } from "./master-socket";
import { WORKER_COMMANDS } from "./worker-script";

/**
 * HAProxy 2.6.12 lists about 200 workers at most, and its master crashes with a few more: it keeps a socket to each, and
 * its limit of file descriptors does not grow with them.
 */
export const MAX_OLD_WORKERS = 128;

/** Used when the container has no memory limit. */
const DEFAULT_LIMIT_BYTES = 2 * 1024 ** 3;

/** cgroup v1 reports "no limit" as a number near 2^63. */
const LARGEST_LIMIT_BYTES = 2 ** 50;

interface Usage {
  memoryBytes: number;
  limitBytes: number;
  connections: number;
  sentBytes: number;
}

/** A worker that a reload has replaced. It runs until its last connection closes. */
export interface OldWorker extends Omit<Usage, "limitBytes"> {
  pid: number;
  /** How many reloads it has outlived. */
  reloads: number;
  /** The last check that saw it send data since the check before; 0: none did. */
  lastActive: number;
}

/**
 * Chooses the workers to stop so that the others fit into the budget. Those that have been idle longest go first, then
 * those with the fewest connections. Of equally busy workers the newest is stopped, so that long sessions survive. The worker
 * that was replaced last is never chosen, because it is still finishing ordinary requests.
 */
export function workersToStop(workers: readonly OldWorker[], budgetBytes: number): OldWorker[] {
  const byAge = [...workers].sort((a, b) => a.reloads - b.reloads);
  const candidates = byAge.slice(1).sort((a, b) => {
    const age = a.lastActive === 0 ? b.reloads - a.reloads : a.reloads - b.reloads;
    return a.lastActive - b.lastActive || a.connections - b.connections || age;
  });
  let bytes = totalBytes(workers);
  const chosen: OldWorker[] = [];
  for (const worker of candidates) {
    if (bytes <= budgetBytes && workers.length - chosen.length <= MAX_OLD_WORKERS) break;
    chosen.push(worker);
    bytes -= worker.memoryBytes;
  }
  return chosen;
}

function totalBytes(workers: readonly OldWorker[]): number {
  return workers.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);
}

/**
 * Lets old workers keep their connections without a time limit, while together they use at most half of the container's
 * memory. The other half is for the current worker under load, and for the next reload.
 */
export class OldWorkers {
  private workers: OldWorker[] = [];
  private checks = 0;
  private stopped = 0;

  constructor(
    private readonly master: MasterSocket,
    private readonly log: Logger,
  ) {}

  /** As of the last check. */
  summary(): { count: number; memoryBytes: number; stopped: number } {
    return { count: this.workers.length, memoryBytes: totalBytes(this.workers), stopped: this.stopped };
  }

  /** Measures the old workers, and stops some if they exceed their budget. */
  async check(): Promise<void> {
    const listed = await this.master.oldWorkers();
    const current = listed.length > 0 ? parseUsage(await this.master.worker(WORKER_COMMANDS.usage)) : undefined;
    const known = new Map(this.workers.map((worker) => [worker.pid, worker]));
    const check = ++this.checks;
    const workers: OldWorker[] = [];
    for (const { pid, reloads } of listed) {
      const before = known.get(pid);
      const output = await this.master.oldWorker(pid, WORKER_COMMANDS.usage).catch(() => undefined);
      // A busy worker may time out. A worker that has exited, or is from an earlier release, returns an error.
      const usage = output === undefined ? before : parseUsage(output);
      if (!usage) continue;
      const lastActive = before && usage.sentBytes !== before.sentBytes ? check : (before?.lastActive ?? 0);
      workers.push({ ...usage, pid, reloads, lastActive });
    }
    const budgetBytes = (current?.limitBytes ?? DEFAULT_LIMIT_BYTES) / 2;
    const chosen = workersToStop(workers, budgetBytes);
    for (const worker of chosen) await this.stop(worker, workers.length, budgetBytes);
    this.workers = workers.filter((worker) => !chosen.includes(worker));
  }

  private async stop({ pid, connections }: OldWorker, count: number, budgetBytes: number): Promise<void> {
    const cause =
      count > MAX_OLD_WORKERS
        ? `there are more than ${MAX_OLD_WORKERS} old workers`
        : `old workers exceed ${Math.round(budgetBytes / 1024 ** 2)} MB; raise drover:limits.haproxy.memoryMb to keep more`;
    this.log.warn({ pid, connections }, `closing the connections of an old HAProxy worker: ${cause}`);
    // The worker exits without responding. If it survives, the next check finds it again.
    await this.master.oldWorker(pid, WORKER_COMMANDS.exit).catch(() => undefined);
    this.stopped++;
  }
}

function parseUsage(output: string): Usage | undefined {
  if (!/^\d+ \d+ \d+ -?\d+$/.test(output)) return undefined;
  const [memoryBytes = 0, limit = 0, connections = 0, sentBytes = 0] = output.split(" ").map(Number);
  const limitBytes = limit > 0 && limit < LARGEST_LIMIT_BYTES ? limit : DEFAULT_LIMIT_BYTES;
  return { memoryBytes, limitBytes, connections, sentBytes };
}
