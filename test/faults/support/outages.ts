import { setTimeout as delay } from "node:timers/promises";

const intervalMs = 500;

/** Runs probes repeatedly, and records how long each has failed. */
export class Outages {
  /** The longest time from a success to the last consecutive failure after it; 0 without failures. */
  readonly longestSeconds: Record<string, number> = {};
  /** The total time of all failures. */
  readonly totalSeconds: Record<string, number> = {};
  private isStopped = false;
  private readonly running: Promise<unknown>;

  constructor(probes: Record<string, () => Promise<unknown>>) {
    this.running = Promise.all(Object.entries(probes).map(([name, probe]) => this.watch(name, probe)));
  }

  private async watch(name: string, probe: () => Promise<unknown>): Promise<void> {
    let [longestMs, totalMs] = [0, 0];
    for (let succeededMs = Date.now(), probedMs = succeededMs; !this.isStopped; await delay(intervalMs)) {
      try {
        await probe();
        succeededMs = Date.now();
      } catch {
        longestMs = Math.max(longestMs, Date.now() - succeededMs);
        totalMs += Date.now() - probedMs;
      }
      probedMs = Date.now();
      this.totalSeconds[name] = totalMs / 1000;
      this.longestSeconds[name] = longestMs / 1000;
    }
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }
}
