import { modelAgent } from "@drover/lib/mesos/test/model-agent";
import { ModelSandbox } from "@drover/lib/mesos/test/model-sandbox";
import { expect, it, vi } from "vitest";
import type { RunningCluster } from "../../cli/cluster/cluster";
import { anApp, aQueueEntry } from "../../cli/test/app";
import { mockCluster } from "../../cli/test/cluster";
import { awaitApp } from "./await-app";

vi.mock("node:timers/promises", () => import("@drover/lib/test/instant-delay"));

/** A mock agent that serves the `stderr` of the task web.3. */
async function agentWith(cluster: RunningCluster, log: string): Promise<void> {
  const sandbox = new ModelSandbox();
  sandbox.write("stderr", log);
  Object.assign(cluster.link, { dial: await modelAgent(new Map([["web.3", sandbox]])) });
}

it("waits until the deployment has finished and all tasks are healthy, and reports what blocks it", async () => {
  const deploying = { tasksRunning: 0, tasksHealthy: 0, deployments: [{ id: "d" }] };
  const { cluster } = await mockCluster({
    "GET /v2/apps/web": [
      { body: { app: anApp(deploying) } },
      { status: 503, body: { message: "no leader" } },
      { body: { app: anApp() } },
    ],
    "GET /v2/deployments": [{ body: [] }],
    "GET /v2/queue": [{ body: { queue: [aQueueEntry(["InsufficientPorts"])] } }],
  });
  const reported: string[] = [];
  const options = { timeoutSeconds: 10 };
  expect(await awaitApp(cluster, "/web", options, (line) => reported.push(line))).toMatchObject({ id: "/web" });
  expect(reported).toEqual(["web: 0 of 2 healthy: no slave has its ports free"]);
});

it("an app without health checks is up when the same tasks have run for a while", async () => {
  const running = (id: string) => {
    const tasks = [{ id }, { id: "web.other" }] as never;
    return { body: { app: anApp({ healthChecks: [], tasks }) } };
  };
  const { cluster } = await mockCluster({
    "GET /v2/apps/web": ["web.0", "web.1", "web.2"].map(running),
    "GET /v2/deployments": [{ body: [] }],
    "GET /v2/queue": [{ body: { queue: [] } }],
  });
  const options = { timeoutSeconds: 10 };
  expect(await awaitApp(cluster, "/web", options, () => {})).toMatchObject({ tasks: [{ id: "web.2" }, {}] });
});

it("reports the first failure of the new version with its log at once, and again on timeout", async () => {
  const failed = (taskId: string, version: string) => {
    const lastTaskFailure = { taskId, version, host: "10.0.0.20", message: "Container exited with status 1" } as never;
    return { body: { app: anApp({ tasksRunning: 0, tasksHealthy: 0, deployments: [{ id: "d" }], lastTaskFailure }) } };
  };
  const { cluster } = await mockCluster({
    "GET /v2/apps/web": [failed("web.0", "2025-01-01T00:00:00.000Z"), failed("web.3", anApp().version)],
    "GET /v2/deployments": [{ body: [] }],
    "GET /v2/queue": [{ body: { queue: [] } }],
    "GET /v2/info": [{ body: { frameworkId: "f" } }],
  });
  await agentWith(cluster, "starting\nno such file: /etc/größe\n");
  const state = "0 of 2 healthy: a task failed on 10.0.0.20: Container exited with status 1";
  const log = "\nLast log lines on 10.0.0.20:\n  starting\n  no such file: /etc/größe";
  const reported: string[] = [];
  await expect(awaitApp(cluster, "/web", { timeoutSeconds: 2 }, (line) => reported.push(line))).rejects.toThrow(
    `web is not up after 2 s: ${state}.${log}`,
  );
  expect(reported).toEqual(["web: 0 of 2 healthy", `web: ${state}`, `web: a task has failed${log}`]);
});
