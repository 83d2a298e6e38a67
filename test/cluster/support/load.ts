import { setTimeout as delay } from "node:timers/promises";
import type { PublicEndpoint } from "./public-endpoint";

const pauseMs = 100;

const requestTimeoutSeconds = 10;

/** Requests an app repeatedly through the load balancer, each time on a new connection. */
export class Load {
  readonly failures: string[] = [];
  requests = 0;
  slowestMs = 0;
  private stopped = false;
  private readonly running: Promise<void>;

  constructor(endpoint: Pick<PublicEndpoint, "request">, app: string, timeoutSeconds: number) {
    this.running = this.run(endpoint, app, Date.now() + timeoutSeconds * 1000);
  }

  private async run(endpoint: Pick<PublicEndpoint, "request">, app: string, end: number): Promise<void> {
    while (!this.stopped && Date.now() < end) {
      const started = Date.now();
      this.requests++;
      try {
        const { status } = await endpoint.request(app, "/", { timeoutSeconds: requestTimeoutSeconds });
        if (status !== 200) this.failures.push(`${new Date(started).toISOString()} status ${status}`);
      } catch (error) {
        this.failures.push(`${new Date(started).toISOString()} ${(error as Error).message}`);
      }
      this.slowestMs = Math.max(this.slowestMs, Date.now() - started);
      await delay(pauseMs);
    }
    // Otherwise "no request failed" would also hold for the time without requests.
    if (!this.stopped) this.failures.push(`${new Date().toISOString()} the load timed out before it was stopped`);
  }

  /** Stops after the request in flight. */
  async stop(): Promise<void> {
    this.stopped = true;
    await this.running;
  }
}
