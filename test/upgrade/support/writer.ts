import { setTimeout as delay } from "node:timers/promises";
import type { PublicEndpoint } from "../../cluster/support/public-endpoint";

const pauseMs = 250;

/** An insert can wait for a database that is shutting down or recovering. */
const timeoutSeconds = 60;

/** Inserts rows through the ledger app until it is stopped, and remembers those that were acknowledged. */
export class Writer {
  readonly acknowledged: string[] = [];
  /** The database has one instance, so inserts fail while it moves to another slave. */
  rejected = 0;
  /** Requests that the app did not answer. */
  readonly failures: string[] = [];
  private isStopped = false;
  private readonly running: Promise<void>;

  /** @param prefix of the rows' ids, unique for each writer */
  constructor(endpoint: PublicEndpoint, prefix = "row") {
    this.running = this.run(endpoint, prefix);
  }

  private async run(endpoint: PublicEndpoint, prefix: string): Promise<void> {
    for (let number = 0; !this.isStopped; number++) {
      const id = `${prefix}-${number}`;
      try {
        const { status, body } = await endpoint.request("ledger", `/rows/${id}`, { timeoutSeconds });
        if (status === 200) this.acknowledged.push(id);
        // A proxy's 503 has a body; the app's has none.
        else if (status === 503 && body === "") this.rejected++;
        else throw new Error(`status ${status}`);
      } catch (error) {
        this.failures.push(`${new Date().toISOString()} ${id}: ${(error as Error).message}`);
      }
      await delay(pauseMs);
    }
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }
}
