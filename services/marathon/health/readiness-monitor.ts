import type { Instance } from "@drover/lib/marathon/model/instance";
import { appPorts } from "@drover/lib/marathon/model/ports";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { AppDefinition, ReadinessCheck, ReadinessCheckResult } from "@drover/lib/marathon/types";
import { portTarget, urlOf } from "./check-target";
import { timerMs } from "./health";
import { probeHttp } from "./probe";

interface Watched {
  instance: Instance;
  app: AppDefinition;
  check: ReadinessCheck;
  result: ReadinessCheckResult;
  timer?: NodeJS.Timeout;
}

/**
 * Runs each task's readiness check until it passes once. Upstream does that only during deployments, but the proxies
 * also need it for a task that replaces a failed or drained one. A new leader checks all tasks again.
 */
export class ReadinessMonitor {
  private readonly watched = new Map<string, Watched>();

  constructor(private readonly onReady: (instance: Instance) => void) {}

  /** Starts the check of a task once it is running. */
  update(instance: Instance, app: RunSpec): void {
    const check = app.readinessChecks[0];
    if (check === undefined || isPod(app)) return;
    const known = this.watched.get(instance.id);
    if (known) known.instance = instance;
    else if (instance.state === "TASK_RUNNING") {
      const result = { name: check.name, taskId: instance.taskId, ready: false };
      const watched = { instance, app, check, result };
      this.watched.set(instance.id, watched);
      this.schedule(watched, 0);
    }
  }

  /** Whether the task has passed its check. Undefined if its definition has none. */
  isReady(instance: Instance, app: RunSpec | undefined): boolean | undefined {
    if (app === undefined || app.readinessChecks.length === 0) return undefined;
    return this.watched.get(instance.id)?.result.ready ?? false;
  }

  /**
   * The results of the tasks that are not ready, and of those that a running deployment has started.
   * @param deployingSince the version of that deployment
   */
  resultsOf(instances: readonly Instance[], deployingSince: string | undefined): ReadinessCheckResult[] {
    return instances.flatMap(({ id, stagedAt }) => {
      const result = this.watched.get(id)?.result;
      const isNew = deployingSince !== undefined && stagedAt >= deployingSince;
      return result && (isNew || !result.ready) ? [result] : [];
    });
  }

  forget(instanceId: string): void {
    clearTimeout(this.watched.get(instanceId)?.timer);
    this.watched.delete(instanceId);
  }

  close(): void {
    for (const id of [...this.watched.keys()]) this.forget(id);
  }

  private schedule(watched: Watched, delayMs: number): void {
    watched.timer = setTimeout(async () => {
      const result = await runCheck(watched);
      if (this.watched.get(watched.instance.id) !== watched) return;
      watched.result = result;
      if (result.ready) this.onReady(watched.instance);
      else this.schedule(watched, timerMs(watched.check.intervalSeconds));
    }, delayMs);
  }
}

async function runCheck({ app, instance, check, result }: Watched): Promise<ReadinessCheckResult> {
  const index = appPorts(app).findIndex((port) => port.name === check.portName);
  const target = portTarget(app, instance, index);
  if (target === undefined) return result;
  try {
    const response = await probeHttp(urlOf(check.protocol, target, check.path), timerMs(check.timeoutSeconds));
    const ready = check.httpStatusCodesForReady.includes(response.status);
    const lastFailureCause = ready ? undefined : `HTTP status ${response.status}`;
    return { ...result, ready, lastFailureCause, ...(check.preserveLastResponse ? { lastResponse: response } : {}) };
  } catch (error) {
    return { ...result, lastFailureCause: (error as Error).message };
  }
}
