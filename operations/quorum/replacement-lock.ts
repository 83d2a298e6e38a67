import { waitUntilStable } from "./stability";

/** Lets core machines go one by one. */
export class ReplacementLock {
  /** Was let go and is not made again yet. It may look healthy until the moment that it is removed. */
  private away: string | undefined;

  /**
   * Waits until a machine may go. There is no queue: one that is broken must get past those that wait for it.
   * @param look gives what the others lack
   * @throws Error with what was wrong last
   */
  async acquire(hostname: string, look: () => Promise<string[]>, limitMs: number, tell: (wrong: string) => void) {
    const lookAtAll = async () => (this.away ? [`${this.away} is being made again`] : look());
    while (this.away !== hostname) {
      await waitUntilStable(lookAtAll, limitMs, tell);
      this.away ??= hostname;
    }
  }

  /** From now on looks at this machine tell the truth again. */
  release(hostname: string): void {
    if (this.away === hostname) this.away = undefined;
  }
}
