import { setTimeout as delay } from "node:timers/promises";
import type { PublicEndpoint } from "../../cluster/support/public-endpoint";

const pauseMs = 250;

/** Inserts rows through the ledger app until it is stopped, and remembers those that were acknowledged. */
export class Writer {
  readonly acknowledged: string[] = [];
  /** The database has one instance, so inserts fail while it moves to another slave. */
  rejected = 0;
  private isStopped = false;
  private readonly running: Promise<void>;

  /** @param prefix of the rows' ids, unique for each writer */
  constructor(endpoint: PublicEndpoint, prefix = "row") {
    this.running = this.run(endpoint, prefix);
  }

  private async run(endpoint: PublicEndpoint, prefix: string): Promise<void> {
    for (let number = 0; !this.isStopped; number++) {
      const id = `${prefix}-${number}`;
      const answer = await endpoint.request("ledger", `/rows/${id}`).catch(() => undefined);
      if (answer?.status === 200) this.acknowledged.push(id);
      else this.rejected++;
      await delay(pauseMs);
    }
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }
}
