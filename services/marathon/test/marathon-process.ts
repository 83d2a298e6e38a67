import { callJson, type Json, type JsonResponse } from "@drover/lib/framework/test/call-json";
import { freePort } from "@drover/lib/test/port";
import { ServerProcess } from "@drover/lib/test/server-process";
import { waitFor } from "@drover/lib/test/wait";

/** A Marathon child process. */
export class MarathonProcess extends ServerProcess {
  /** Starts an instance on a free port and waits until it responds. */
  static async start(bundle: string, environment: Record<string, string>): Promise<MarathonProcess> {
    const port = await freePort();
    const marathon = new MarathonProcess("Marathon", port, [bundle], {
      MARATHON_HOSTNAME: "127.0.0.1",
      MARATHON_HTTP_ADDRESS: "127.0.0.1",
      MARATHON_HTTP_PORT: String(port),
      MARATHON_MIN_REVIVE_OFFERS_INTERVAL: "200",
      ...environment,
    });
    await waitFor(`Marathon on port ${port}`, () => marathon.get("/ping").then(({ status }) => status === 200), 60_000);
    return marathon;
  }

  /** Waits until this instance leads, has loaded its state and has a framework id from Mesos. */
  async waitUntilLeader(): Promise<void> {
    await waitFor("this Marathon to lead", async () => (await this.get("/v2/info")).body.frameworkId, 60_000);
  }

  get(path: string, headers: Record<string, string> = {}): Promise<JsonResponse> {
    return this.call("GET", path, undefined, headers);
  }

  call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): Promise<JsonResponse> {
    return callJson(method, this.url + path, body, headers);
  }

  /** The app's running tasks. */
  async running(app: string): Promise<Json[]> {
    const { body } = await this.get(`/v2/apps${app}/tasks`);
    return (body.tasks ?? []).filter((task: Json) => task.state === "TASK_RUNNING");
  }

  async waitForDeployments(timeoutMs = 60_000): Promise<void> {
    await waitFor(
      "all deployments to finish",
      async () => {
        const { status, body } = await this.get("/v2/deployments");
        return status === 200 && body.length === 0;
      },
      timeoutMs,
    );
  }
}
