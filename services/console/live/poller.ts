import { setTimeout as delay } from "node:timers/promises";

/** The minimum pause, so that a burst of events causes one poll. */
const minPauseMs = 100;

/** Runs a function repeatedly, never concurrently. `wake` skips the current wait. */
export class Poller {
  private readonly ending = new AbortController();
  private pause = new AbortController();

  /** @param work errors are ignored, since the next poll retries */
  constructor(
    private readonly work: () => Promise<void>,
    private readonly everyMs: number,
  ) {
    void this.run();
  }

  wake(): void {
    this.pause.abort();
  }

  end(): void {
    this.ending.abort();
    this.pause.abort();
  }

  private async run(): Promise<void> {
    while (!this.ending.signal.aborted) {
      this.pause = new AbortController();
      const startedAt = Date.now();
      await this.work().catch(() => {});
      // Pausing as long as the work took limits the load on a slow service.
      const pauseMs = Math.max(minPauseMs, Date.now() - startedAt);
      await delay(pauseMs, undefined, { signal: this.ending.signal }).catch(() => {});
      await delay(this.everyMs, undefined, { signal: this.pause.signal }).catch(() => {});
    }
  }
}
