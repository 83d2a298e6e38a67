import { HttpError } from "@drover/lib/http/reply";
import { poll } from "@drover/lib/poll";

/** Runs maintenance only between pushes. A push has priority: it interrupts the maintenance, which then starts over. */
export class IdleRunner {
  private requests = 0;
  private idleSinceMs = performance.now();
  private isBusy = false;
  private current: { abort: AbortController; ended: Promise<unknown> } | undefined;

  /** @param quietMs how long there must have been no request */
  constructor(private readonly quietMs: number) {}

  /** Resolves once no maintenance runs. None starts until {@link leave} is called. */
  async enter(): Promise<void> {
    this.requests++;
    this.current?.abort.abort();
    await this.current?.ended;
  }

  leave(): void {
    this.requests--;
    this.idleSinceMs = performance.now();
  }

  /**
   * @param work must be safe to abort and to repeat
   * @returns undefined if other work is already running
   * @throws HttpError 503 if requests kept interrupting it for `timeoutMs`
   */
  async run<T extends object>(work: (signal: AbortSignal) => Promise<T>, timeoutMs: number): Promise<T | undefined> {
    if (this.isBusy) return undefined;
    this.isBusy = true;
    try {
      const result = await poll(() => this.attempt(work), { timeoutMs, intervalMs: this.quietMs / 15 });
      if (result) return result;
      throw new HttpError(503, "pushes kept interrupting the clean-up; the next run continues it");
    } finally {
      this.isBusy = false;
    }
  }

  private async attempt<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T | undefined> {
    if (this.requests > 0 || performance.now() - this.idleSinceMs < this.quietMs) return undefined;
    const abort = new AbortController();
    const running = work(abort.signal);
    this.current = { abort, ended: running.catch(() => {}) };
    try {
      return await running;
    } catch (error) {
      if (abort.signal.aborted) return undefined;
      throw error;
    } finally {
      this.current = undefined;
    }
  }
}
