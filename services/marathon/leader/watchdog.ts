import type { CanaryManager } from "./canary-manager";
import type { LeaderContext } from "./context";
import type { InstanceTracker } from "./instance-tracker";
import type { Proxies } from "./proxies";
import type { SilentTasks } from "./silent-tasks";
import { isDueForExpunge, overdue } from "./timeouts";
import type { VolumeMoves } from "./volume-moves";

interface Context extends LeaderContext {
  readonly canaries: CanaryManager;
  readonly moves: VolumeMoves;
  readonly proxies: Proxies;
  readonly silentTasks: SilentTasks;
  readonly tracker: InstanceTracker;
}

const tickMs = 1_000;

/** Enforces timeouts and runs periodic work. */
export class Watchdog {
  private readonly timers: NodeJS.Timeout[];

  constructor(private readonly context: Context) {
    const { controller, settings } = context;
    this.timers = [
      setInterval(() => this.tick(Date.now()), tickMs),
      setInterval(() => controller.advanceSoon(), settings.scale_apps_interval),
    ];
  }

  close(): void {
    for (const timer of this.timers) clearInterval(timer);
  }

  private tick(nowMs: number): void {
    const { instances, killer, queue, controller, leaving, moves, proxies, canaries, silentTasks } = this.context;
    proxies.tick(nowMs);
    killer.send(nowMs);
    silentTasks.tick(nowMs);
    canaries.tick(nowMs);
    moves.tick(nowMs);
    if (leaving.expire(nowMs)) controller.advanceSoon();
    let hasUnreachable = false;
    for (const instance of instances.all()) {
      if (instance.unreachableSince !== undefined) hasUnreachable = true;
      this.checkLaunch(instance.id, nowMs);
      this.checkUnreachable(instance.id, nowMs);
    }
    // An unreachable task may be due for replacement, or a backoff may have expired.
    if (hasUnreachable || !queue.isEmpty()) controller.advanceSoon();
  }

  private checkLaunch(id: string, nowMs: number): void {
    const { instances, tracker, settings, log, watch } = this.context;
    const limits = { launchMs: settings.task_launch_timeout, confirmMs: settings.task_launch_confirm_timeout };
    const instance = instances.get(id);
    const verdict = instance && overdue(instance, limits, nowMs);
    if (instance === undefined || verdict === undefined) return;
    log.warn({ taskId: instance.taskId, verdict }, "task launch timed out");
    watch(verdict === "lost" ? tracker.expunge(instance, "not confirmed in time") : tracker.stopLate(instance));
  }

  private checkUnreachable(id: string, nowMs: number): void {
    const { instances, tracker, state, watch } = this.context;
    const instance = instances.get(id);
    if (instance === undefined) return;
    const strategy = state.root.specs.get(instance.appId)?.unreachableStrategy;
    if (isDueForExpunge(instance, strategy, nowMs)) watch(tracker.expunge(instance, "unreachable for too long"));
  }
}
