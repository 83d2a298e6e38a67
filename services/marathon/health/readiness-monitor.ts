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

/** Runs the readiness checks of new tasks while a deployment waits for them. */
export class ReadinessMonitor {
  private readonly watched = new Map<string, Watched>();

  constructor(private readonly onReady: () => void) {}

  /** Whether the task is ready or has no check. The first call for a running task starts its check. */
  isReady(instance: Instance, app: RunSpec): boolean {
    const check = app.readinessChecks[0];
    if (check === undefined || isPod(app)) return true;
    const known = this.watched.get(instance.id);
    if (known === undefined && instance.state === "TASK_RUNNING") {
      const result = { name: check.name, taskId: instance.taskId, ready: false };
      const watched = { instance, app, check, result };
      this.watched.set(instance.id, watched);
      this.schedule(watched, 0);
    }
    if (known) known.instance = instance;
    return known?.result.ready ?? false;
  }

  resultsOf(appId: string): ReadinessCheckResult[] {
    return [...this.watched.values()].filter(({ app }) => app.id === appId).map(({ result }) => result);
  }

  forget(instanceId: string): void {
    clearTimeout(this.watched.get(instanceId)?.timer);
    this.watched.delete(instanceId);
  }

  /** Stops the app's checks once its deployment has finished. */
  forgetApp(appId: string): void {
    for (const { instance } of [...this.watched.values()]) {
      if (instance.appId === appId) this.forget(instance.id);
    }
  }

  close(): void {
    for (const id of [...this.watched.keys()]) this.forget(id);
  }

  private schedule(watched: Watched, delayMs: number): void {
    watched.timer = setTimeout(async () => {
      const result = await runCheck(watched);
      if (this.watched.get(watched.instance.id) !== watched) return;
      watched.result = result;
      if (result.ready) this.onReady();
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
