/** The two calls that decide whether the master sends offers. */
export interface OfferFlow {
  revive(): Promise<void>;
  suppress(): Promise<void>;
}

/** Revives offers, at a limited rate, while work is waiting, and suppresses them when there is none. */
export class OfferInterest {
  private waiting: ReadonlySet<string> = new Set();
  private isBusy = false;
  /** Declined offers are needed again: new work is waiting, or an agent has more free resources. */
  private isStale = false;
  private isSuppressed = true;
  private revivedAtMs = 0;
  private timer: NodeJS.Timeout | undefined;

  /** @param minIntervalMs the minimum time between two revives, `--min_revive_offers_interval` */
  constructor(
    private readonly flow: OfferFlow,
    private readonly minIntervalMs: number,
  ) {}

  /**
   * Sets the ids of the apps or runs that are waiting for an offer.
   * @param isBusy more work is expected soon, so do not suppress offers
   */
  update(waiting: readonly string[], isBusy = false): void {
    // Offers keep arriving while busy, so one revive at the start is enough.
    const isNew = this.isBusy ? false : isBusy || waiting.some((id) => !this.waiting.has(id));
    this.waiting = new Set(waiting);
    this.isBusy = isBusy;
    if (isNew) this.isStale = true;
    this.act();
  }

  /** Call when previously declined offers may now match. */
  refresh(): void {
    this.isStale = true;
    this.act();
  }

  close(): void {
    clearTimeout(this.timer);
  }

  private act(): void {
    clearTimeout(this.timer);
    if (this.waiting.size === 0) {
      if (!this.isSuppressed && !this.isBusy) this.send("suppress");
    } else if (this.isStale || this.isSuppressed) {
      const waitMs = this.revivedAtMs + this.minIntervalMs - Date.now();
      if (waitMs <= 0) this.send("revive");
      else this.timer = setTimeout(() => this.act(), waitMs);
    }
  }

  private send(call: "revive" | "suppress"): void {
    this.isSuppressed = call === "suppress";
    if (call === "revive") {
      this.isStale = false;
      this.revivedAtMs = Date.now();
    }
    // This fails without a subscription. The next subscription starts with a refresh.
    this.flow[call]().catch(() => {
      this.isStale = true;
    });
  }
}
