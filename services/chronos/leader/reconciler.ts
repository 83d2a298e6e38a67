import type { ActiveRun } from "@drover/lib/chronos/model/run";
import { parseTaskId } from "@drover/lib/chronos/model/task-id";
import type { Logger } from "@drover/lib/log";
import type { SchedulerDriver } from "@drover/lib/mesos/scheduler";
import type { JobRegistry } from "./job-registry";

/** A launch that is still unconfirmed after this time is reconciled with the master. */
const confirmTimeoutMs = 5_000;
const tickMs = 5_000;

/** Keeps Mesos in sync with the job registry: reconciles task states, and retries kills until tasks are terminal. */
export class Reconciler {
  /** Tasks to kill that belong to no run. Maps task id to agent id. */
  private readonly strays = new Map<string, string>();
  private readonly timer: NodeJS.Timeout;
  private reconciledAtMs = 0;

  /** @param intervalMs `--reconciliation_interval` */
  constructor(
    private readonly registry: JobRegistry,
    private readonly driver: SchedulerDriver,
    private readonly intervalMs: number,
    private readonly log: Logger,
  ) {
    this.timer = setInterval(() => this.tick(), tickMs);
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** Catches up on updates that were missed while disconnected. */
  onSubscribed(): void {
    this.reconcileAll();
  }

  kill(taskId: string, agentId: string): void {
    const name = parseTaskId(taskId)?.jobName;
    const isKnown = name && this.registry.get(name)?.activity.active.some((run) => run.taskId === taskId);
    if (!isKnown) this.strays.set(taskId, agentId);
    this.sendKill(taskId, agentId);
  }

  /** Stops retrying the kill of a terminal stray task. */
  ended(taskId: string): void {
    this.strays.delete(taskId);
  }

  private tick(): void {
    if (!this.driver.isSubscribed) return;
    const nowMs = Date.now();
    if (nowMs - this.reconciledAtMs >= this.intervalMs) this.reconcileAll();
    const runs = this.runs();
    const unconfirmed = runs.filter((run) => !run.isConfirmed && run.launchedAtMs + confirmTimeoutMs <= nowMs);
    if (unconfirmed.length > 0) this.reconcile(unconfirmed);
    const toKill = new Map(this.strays);
    for (const task of [...runs, ...this.registry.detachedTasks()])
      if (task.isToBeKilled) toKill.set(task.taskId, task.agentId);
    for (const [taskId, agentId] of toKill) this.sendKill(taskId, agentId);
  }

  /** Reconciles known tasks explicitly and all others implicitly. Skips launches that may still be in flight. */
  private reconcileAll(): void {
    this.reconciledAtMs = Date.now();
    const known = this.runs().filter((run) => run.isConfirmed || run.launchedAtMs + confirmTimeoutMs <= Date.now());
    const tasks = [...known, ...this.registry.detachedTasks()];
    if (tasks.length > 0) this.reconcile(tasks);
    this.driver.reconcile([]).catch((error: Error) => this.warn(error));
  }

  private reconcile(runs: readonly Pick<ActiveRun, "taskId" | "agentId">[]): void {
    this.driver
      .reconcile(runs.map(({ taskId, agentId }) => ({ taskId, agentId })))
      .catch((error: Error) => this.warn(error));
  }

  private sendKill(taskId: string, agentId: string): void {
    this.driver.kill(taskId, agentId).catch((error: Error) => this.warn(error));
  }

  private runs(): ActiveRun[] {
    return this.registry.all().flatMap(({ activity }) => activity.active.filter((run) => !run.awaitsReport));
  }

  private warn(error: Error): void {
    this.log.warn({ error: error.message }, "request to the Mesos master failed");
  }
}
