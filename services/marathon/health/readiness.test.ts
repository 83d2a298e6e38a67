import type { Task } from "@drover/lib/marathon/types";
import { expect, it, onTestFinished, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";

const endpoint = vi.hoisted(() => ({ status: 200 }));

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));
vi.mock("./probe", () => ({ probeHttp: async () => ({ status: endpoint.status, contentType: "", body: "" }) }));

/** A Marathon with one ready task. The next task fails its readiness check until `endpoint` changes. */
async function withReadyApp() {
  const marathon = await SimulatedMarathon.start();
  onTestFinished(() => marathon.close());
  endpoint.status = 200;
  await marathon.ok("PUT", "/v2/apps/web", {
    cmd: "serve",
    portDefinitions: [{ port: 0, name: "http" }],
    readinessChecks: [{ portName: "http", intervalSeconds: 2, timeoutSeconds: 1 }],
  });
  await marathon.settle();
  endpoint.status = 503;
  const read = async () => (await marathon.ok("GET", "/v2/apps/web?embed=apps.tasks&embed=apps.readiness")).app;
  const readiness = async () => (await read()).tasks.map(({ ready }: Task) => ready);
  return { marathon, mesos: marathon.mesos, read, readiness };
}

it("checks the replacement of a failed task, and announces when it is ready", async () => {
  const { marathon, mesos, read, readiness } = await withReadyApp();
  expect(await read()).toMatchObject({ tasks: [{ ready: true }], readinessCheckResults: [] });
  const events: unknown[] = [];
  marathon.leader.events.subscribe((event) => event.eventType === "readiness_changed_event" && events.push(event));
  mesos.update(mesos.live[0], "TASK_FAILED");
  await marathon.advance(8);
  expect(await read()).toMatchObject({ tasks: [{ ready: false }], readinessCheckResults: [{ ready: false }] });

  endpoint.status = 200;
  await marathon.advance(3);
  expect(await readiness()).toEqual([true]);
  expect(events).toMatchObject([{ appId: "/web", taskId: mesos.live[0].id, ready: true }]);
});

it("keeps a task on a draining slave until its replacement is ready", async () => {
  const { marathon, mesos, readiness } = await withReadyApp();
  const [old] = mesos.live;
  mesos.agents.delete(old.agentId);
  await marathon.ok("PUT", `/v2/leaving-agents/${old.agentId}`);
  await marathon.advance(8);
  expect([old.state, await readiness()]).toEqual(["TASK_RUNNING", [true, false]]);
  endpoint.status = 200;
  await marathon.advance(4);
  expect(old.state).toBe("TASK_KILLING");
});

it("checks running tasks again after a failover", async () => {
  const { marathon, readiness } = await withReadyApp();
  endpoint.status = 200;
  await marathon.failOver();
  await marathon.advance(1);
  expect(await readiness()).toEqual([true]);
});
