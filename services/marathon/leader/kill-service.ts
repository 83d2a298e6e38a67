import type { Logger } from "@drover/lib/log";

export interface KillTarget {
  taskId: string;
  agentId: string;
}

export interface KillLimits {
  /** `--kill_chunk_size`: the maximum number of kills in flight. */
  chunkSize: number;
  /** `--kill_retry_timeout` */
  retryMs: number;
}

type Kill = (taskId: string, agentId: string) => Promise<void>;

/** How long agents take to reregister with a new master, which drops kills for their tasks until then. */
const agentReturnMs = 3_000;

/** Sends kills in limited batches, and retries them because Mesos may drop a kill. */
export class KillService {
  private readonly waiting = new Map<string, KillTarget & { notBeforeMs: number }>();
  /** By task id, for the kills in flight. */
  private readonly retryAtMs = new Map<string, number>();
  private delayTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly kill: Kill,
    private readonly limits: KillLimits,
    private readonly log: Logger,
  ) {}

  add(target: KillTarget, delayMs = 0): void {
    const nowMs = Date.now();
    this.waiting.set(target.taskId, { ...target, notBeforeMs: nowMs + delayMs });
    if (delayMs === 0) this.send(nowMs);
    // One timer covers a batch of delayed kills. The watchdog's next tick sends any that were added later.
    else this.delayTimer ??= setTimeout(() => this.sendDelayed(), delayMs).unref();
  }

  private sendDelayed(): void {
    this.delayTimer = undefined;
    this.send(Date.now());
  }

  /** Call this once the task is terminal. */
  remove(taskId: string): void {
    this.waiting.delete(taskId);
    this.retryAtMs.delete(taskId);
    this.send(Date.now());
  }

  /** Sends the kills that are due. Call this periodically. */
  send(nowMs: number, retryMs = this.limits.retryMs): void {
    for (const [taskId, { agentId, notBeforeMs }] of this.waiting) {
      const retryAt = this.retryAtMs.get(taskId);
      const isDue =
        retryAt === undefined ? nowMs >= notBeforeMs && this.retryAtMs.size < this.limits.chunkSize : nowMs >= retryAt;
      if (!isDue) continue;
      this.retryAtMs.set(taskId, nowMs + retryMs);
      this.kill(taskId, agentId).catch((error: Error) => {
        this.log.warn({ taskId, error: error.message }, "cannot send kill; retrying");
      });
    }
  }

  /** Call this after resubscribing. Earlier kills may be lost, and new ones may arrive before the agents reregister. */
  resend(nowMs = Date.now()): void {
    this.retryAtMs.clear();
    this.send(nowMs, Math.min(agentReturnMs, this.limits.retryMs));
  }
}
