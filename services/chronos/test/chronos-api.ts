import { callJson, type Json, type JsonResponse } from "@drover/lib/framework/test/call-json";
import { waitFor } from "@drover/lib/test/wait";

/** A Chronos API client for tests. */
export class ChronosApi {
  constructor(
    readonly url: string,
    private readonly authorization?: string,
  ) {}

  get(path: string): Promise<JsonResponse> {
    return this.call("GET", path);
  }

  /** @param path relative to `/v1/scheduler/`, or absolute */
  call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): Promise<JsonResponse> {
    const full = path.startsWith("/") ? path : `/v1/scheduler/${path}`;
    const password: Record<string, string> = this.authorization ? { Authorization: this.authorization } : {};
    return callJson(method, this.url + full, body, { ...password, ...headers });
  }

  async job(name: string): Promise<Json> {
    return (await this.get(`job/${name}`)).body;
  }

  async state(name: string): Promise<string | undefined> {
    const { body } = await this.get("jobs/summary");
    return body.jobs.find((job: Json) => job.name === name)?.state;
  }

  /** Waits until this instance leads and has loaded its state, or can proxy to the leader. */
  async waitUntilReady(timeoutMs = 60_000): Promise<void> {
    await waitFor("Chronos", async () => (await this.get("jobs")).status === 200, timeoutMs);
  }

  /** Waits until a job has `count` successes, and returns it. */
  succeeded(name: string, count: number, timeoutMs = 60_000): Promise<Json> {
    return waitFor(
      `${count} successes of ${name}`,
      async () => {
        const job = await this.job(name);
        return job.successCount >= count ? job : undefined;
      },
      timeoutMs,
    );
  }
}
