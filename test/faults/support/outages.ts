import { setTimeout as delay } from "node:timers/promises";

const pauseMs = 500;

/** Asks some questions again and again, and keeps for how long each has failed. */
export class Outages {
  /** From an answer to the last failure in a row after it; 0 when it has never failed. */
  readonly longestSeconds: Record<string, number> = {};
  /** The sum of all times from an answer to the last failure in a row after it. */
  readonly totalSeconds: Record<string, number> = {};
  private isOver = false;
  private readonly running: Promise<unknown>;

  constructor(questions: Record<string, () => Promise<unknown>>) {
    this.running = Promise.all(Object.entries(questions).map(([name, ask]) => this.watch(name, ask)));
  }

  private async watch(name: string, ask: () => Promise<unknown>): Promise<void> {
    for (
      let answeredMs = Date.now(), askedMs = answeredMs, longestMs = 0, totalMs = 0;
      !this.isOver;
      await delay(pauseMs)
    ) {
      try {
        await ask();
        answeredMs = Date.now();
      } catch {
        longestMs = Math.max(longestMs, Date.now() - answeredMs);
        totalMs += Date.now() - askedMs;
      }
      askedMs = Date.now();
      this.totalSeconds[name] = totalMs / 1000;
      this.longestSeconds[name] = longestMs / 1000;
    }
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await this.running;
  }
}
