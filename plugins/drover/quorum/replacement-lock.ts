import { waitUntilStable } from "../../../operations/quorum/stability";

/** Lets only one core machine be replaced at a time. */
export class ReplacementLock {
  /** The machine that is being replaced. It may look healthy until the moment it is deleted. */
  private holder: string | undefined;

  /**
   * Waits until a machine may be replaced. There is no queue, because a broken machine must overtake those waiting for it.
   * @param check returns the other machines' problems
   * @throws Error with the last problems after the timeout
   */
  async acquire(
    hostname: string,
    check: () => Promise<string[]>,
    timeoutMs: number,
    report: (problems: string) => void,
  ) {
    const checkAll = async () => (this.holder ? [`${this.holder} is being recreated`] : check());
    while (this.holder !== hostname) {
      await waitUntilStable(checkAll, timeoutMs, report);
      this.holder ??= hostname;
    }
  }

  /** Call once the machine is recreated, so that its health checks are meaningful again. */
  release(hostname: string): void {
    if (this.holder === hostname) this.holder = undefined;
  }
}
