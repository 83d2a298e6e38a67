import { isMesosCheck, isUnusedCheck } from "@drover/lib/marathon/model/health-check";
import type { Instance } from "@drover/lib/marathon/model/instance";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { HealthCheck } from "@drover/lib/marathon/types";
import { checkTarget, urlOf } from "./check-target";
import { type CheckResult, exceedsFailureLimit, type Health, overallHealth, timerMs, withResult } from "./health";
import { probeHttp, probeTcp } from "./probe";

export interface HealthListener {
  onFailed(instance: Instance, check: HealthCheck): void;
  onChanged(instance: Instance, alive: boolean): void;
  /** The task exceeded `maxConsecutiveFailures`. */
  onFailureLimit(instance: Instance, check: HealthCheck, health: Health): void;
}

interface Watched {
  instance: Instance;
  app: RunSpec;
  /** Indexed like the app's health checks. */
  health: (Health | undefined)[];
  timers: (NodeJS.Timeout | undefined)[];
}

/** A deployment waits for a task's first result, so checks start at short intervals that grow up to `max`. */
const initialPollMs = { step: 250, max: 2_000 };

/** Runs the leader's health checks, records those that agents report, and tracks the health of every task. */
export class HealthMonitor {
  private readonly watched = new Map<string, Watched>();

  constructor(private readonly listener: HealthListener) {}

  /** Registers a task or its new state. Checks start once it is running. */
  update(instance: Instance, app: RunSpec): void {
    if (app.healthChecks.length === 0) return;
    const before = this.watched.get(instance.id);
    if (before) before.instance = instance;
    const watched = before ?? { instance, app, health: [], timers: [] };
    this.watched.set(instance.id, watched);
    const isChecked = instance.state === "TASK_RUNNING" && instance.goal === "run";
    for (const [index, check] of app.healthChecks.entries()) {
      if (isMesosCheck(check.protocol)) continue;
      if (!isChecked) this.pause(watched, index);
      else if (watched.timers[index] === undefined) this.schedule(watched, index, check, 0);
    }
  }

  forget(instanceId: string): void {
    const watched = this.watched.get(instanceId);
    this.watched.delete(instanceId);
    for (const timer of watched?.timers ?? []) clearTimeout(timer);
  }

  /** Records a result from the agent. @param checkIndex defaults to the app's first Mesos check */
  reported(instanceId: string, healthy: boolean, checkIndex?: number): void {
    const watched = this.watched.get(instanceId);
    const index = checkIndex ?? watched?.app.healthChecks.findIndex((check) => isMesosCheck(check.protocol)) ?? -1;
    const check = watched?.app.healthChecks[index];
    // The agent has already applied the grace period and the failure limit.
    const limits = { gracePeriodSeconds: 0, maxConsecutiveFailures: 0 };
    const result: CheckResult = healthy ? { isHealthy: true } : { isHealthy: false, cause: "reported by the agent" };
    if (watched && check) this.record(watched, index, check, result, limits);
  }

  /** Undefined before the first result, and for an app without checks. */
  isHealthy(instanceId: string): boolean | undefined {
    const watched = this.watched.get(instanceId);
    if (watched === undefined) return undefined;
    const { app, health } = watched;
    const used = [...app.healthChecks.keys()].filter((index) => isPod(app) || !isUnusedCheck(app.healthChecks, index));
    return overallHealth(used.map((index) => health[index]));
  }

  results(instanceId: string): Health[] {
    return this.watched.get(instanceId)?.health.filter((health) => health !== undefined) ?? [];
  }

  close(): void {
    for (const id of [...this.watched.keys()]) this.forget(id);
  }

  private pause(watched: Watched, index: number): void {
    clearTimeout(watched.timers[index]);
    watched.timers[index] = undefined;
  }

  private schedule(watched: Watched, index: number, check: HealthCheck, delayMs: number): void {
    watched.timers[index] = setTimeout(async () => {
      const result = await runCheck(watched.app, watched.instance, check);
      const isDue = () => this.watched.get(watched.instance.id) === watched && watched.timers[index] !== undefined;
      if (!isDue()) return;
      this.record(watched, index, check, result, check);
      // This result may have caused the task to be killed.
      if (!isDue()) return;
      const isNew = watched.health[index] === undefined;
      const intervalMs = timerMs(check.intervalSeconds);
      const soonMs = Math.min(intervalMs, delayMs + initialPollMs.step, initialPollMs.max);
      this.schedule(watched, index, check, isNew ? soonMs : intervalMs);
    }, delayMs);
  }

  private record(
    watched: Watched,
    index: number,
    check: HealthCheck,
    result: CheckResult,
    limits: Pick<HealthCheck, "gracePeriodSeconds" | "maxConsecutiveFailures">,
  ): void {
    const { instance } = watched;
    const before = watched.health[index];
    const startedAt = instance.startedAt ?? instance.stagedAt;
    const health = withResult(before, result, limits, startedAt, new Date().toISOString());
    watched.health[index] = health;
    if (health === undefined || health === before) return;
    if (!result.isHealthy) this.listener.onFailed(instance, check);
    if (health.alive !== before?.alive) this.listener.onChanged(instance, health.alive);
    if (exceedsFailureLimit(health, limits)) this.listener.onFailureLimit(instance, check, health);
  }
}

async function runCheck(app: RunSpec, instance: Instance, check: HealthCheck): Promise<CheckResult> {
  const target = isPod(app) ? undefined : checkTarget(app, instance, check);
  if (target === undefined) return { isHealthy: false, cause: "the task's address is unknown" };
  const timeoutMs = timerMs(check.timeoutSeconds);
  try {
    if (check.protocol === "TCP") {
      await probeTcp(target.host, target.port, timeoutMs);
      return { isHealthy: true };
    }
    const scheme = check.protocol === "HTTPS" ? "HTTPS" : "HTTP";
    const { status } = await probeHttp(urlOf(scheme, target, check.path ?? "/"), timeoutMs);
    const isHealthy = status >= 200 && status < 400;
    return isHealthy ? { isHealthy } : { isHealthy, cause: `HTTP status ${status}` };
  } catch (error) {
    return { isHealthy: false, cause: (error as Error).message };
  }
}
