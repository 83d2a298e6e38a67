import { configVersion } from "@drover/lib/marathon/model/app-change";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";

interface Delay {
  seconds: number;
  untilMs: number;
}

/**
 * Exponential launch backoff, tracked per configuration. An update or restart resets it, and failures of outdated tasks
 * do not count.
 */
export class RateLimiter {
  /** By app and configuration. */
  private readonly delays = new Map<string, Map<string, Delay>>();

  failed(app: RunSpec, nowMs: number): void {
    const last = this.of(app);
    const next = last ? last.seconds * app.backoffFactor : app.backoffSeconds;
    const seconds = Math.min(next, app.maxLaunchDelaySeconds);
    const ofApp = this.delays.get(app.id) ?? new Map<string, Delay>();
    this.delays.set(app.id, ofApp.set(configVersion(app), { seconds, untilMs: nowMs + seconds * 1000 }));
  }

  /** Resets the backoff if the task ran for at least the maximum delay. */
  succeeded(app: RunSpec, ranSeconds: number): void {
    if (ranSeconds >= app.maxLaunchDelaySeconds) this.delays.get(app.id)?.delete(configVersion(app));
  }

  reset(appId: string): void {
    this.delays.delete(appId);
  }

  /** Drops the backoff of the app's earlier configurations. */
  keepOnly(app: RunSpec): void {
    const delay = this.of(app);
    if (delay) this.delays.set(app.id, new Map([[configVersion(app), delay]]));
    else this.delays.delete(app.id);
  }

  /** Milliseconds until the app's next task may launch. */
  leftMs(app: RunSpec, nowMs: number): number {
    return Math.max(0, (this.of(app)?.untilMs ?? 0) - nowMs);
  }

  private of(app: RunSpec): Delay | undefined {
    return this.delays.get(app.id)?.get(configVersion(app));
  }
}
