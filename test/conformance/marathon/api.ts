import { callJson, type Json, type JsonResponse } from "@drover/lib/framework/test/call-json";
import { waitFor } from "@drover/lib/test/wait";
import { expect } from "vitest";

/** All apps, groups and pods of the suite are in this group, so that it can run on a cluster that is in use. */
export const base = "/conformance";

/** Minimal resources, so that many tasks fit on one agent. */
export const small = { cpus: 0.05, mem: 32 };
export const sleeper = { cmd: "sleep 1000", ...small };

/** An API client for the Marathon under test. */
export class MarathonApi {
  /** @param password `user:password`, if authentication is on */
  constructor(
    readonly url: string,
    private readonly password?: string,
  ) {}

  get(path: string, headers: Record<string, string> = {}): Promise<JsonResponse> {
    return this.call("GET", path, undefined, headers);
  }

  call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): Promise<JsonResponse> {
    const all = { "Content-Type": "application/json", ...this.authorization, ...headers };
    return callJson(method, this.url + path, body, all);
  }

  get authorization(): Record<string, string> {
    return this.password ? { Authorization: `Basic ${Buffer.from(this.password).toString("base64")}` } : {};
  }

  get credentials(): { user: string; password: string } | undefined {
    const [user = "", ...password] = (this.password ?? "").split(":");
    return this.password ? { user, password: password.join(":") } : undefined;
  }

  /** Creates or replaces an app and waits for its deployment. @returns its running tasks */
  async run(app: { id: string; [field: string]: unknown }): Promise<Json[]> {
    const { status, body } = await this.call("PUT", `/v2/apps${app.id}?partialUpdate=false`, app);
    expect([200, 201], JSON.stringify(body)).toContain(status);
    await this.finished(body.deploymentId);
    return this.running(app.id);
  }

  async app(id: string): Promise<Json> {
    return (await this.get(`/v2/apps${id}`)).body.app;
  }

  async running(id: string): Promise<Json[]> {
    const { body } = await this.get(`/v2/apps${id}/tasks`);
    return (body.tasks ?? []).filter((task: Json) => task.state === "TASK_RUNNING");
  }

  /** Waits until a deployment is no longer listed, as clients do. */
  async finished(deploymentId: string, timeoutMs = 25_000): Promise<void> {
    await waitFor(
      `deployment ${deploymentId} to finish`,
      async () => {
        const { status, body } = await this.get("/v2/deployments");
        return status === 200 && !body.some(({ id }: Json) => id === deploymentId);
      },
      timeoutMs,
    );
  }

  async waitForDeployments(): Promise<void> {
    const running = async () => (await this.get("/v2/deployments")).body.length;
    await waitFor("all deployments to finish", async () => (await running()) === 0, 30_000);
  }

  async remove(id: string): Promise<void> {
    const { status, body } = await this.call("DELETE", `/v2/apps${id}`);
    expect(status, JSON.stringify(body)).toBe(200);
    await this.finished(body.deploymentId);
  }

  /** Deletes everything that the suite created. */
  async clear(): Promise<void> {
    const { status, body } = await this.call("DELETE", `/v2/groups${base}?force=true`);
    if (status === 200) await this.finished(body.deploymentId);
  }
}

export const idsOf = (tasks: Json[]): string[] => tasks.map(({ id }) => id).sort();

/** Matches the response to any request that starts a deployment. */
export const deployment = {
  version: expect.stringMatching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/),
  deploymentId: expect.stringMatching(/^[0-9a-f-]{36}$/),
};
