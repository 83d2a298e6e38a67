import { expect, it, onTestFinished, vi } from "vitest";
import { SimulatedMarathon } from "../test/simulated-marathon";

vi.mock("@drover/lib/mesos/scheduler", () => import("../test/simulated-mesos"));

it("kills the replacement when a drain is abandoned before that is healthy", async () => {
  const marathon = await SimulatedMarathon.start();
  onTestFinished(() => marathon.close());
  const { mesos } = marathon;
  const healthChecks = [{ protocol: "COMMAND", command: { value: "check" } }];
  await marathon.ok("PUT", "/v2/apps/web", { cmd: "serve", healthChecks });
  await marathon.advance(4);
  const [old] = mesos.live;
  mesos.update(old, "TASK_RUNNING", { healthy: true });
  await marathon.settle();

  mesos.agents.delete(old.agentId);
  await marathon.ok("PUT", `/v2/leaving-agents/${old.agentId}`);
  await marathon.advance(10);
  expect(mesos.live.map(({ state }) => state)).toEqual(["TASK_RUNNING", "TASK_RUNNING"]);
  await marathon.advance(10);
  expect(mesos.live.map(({ state }) => state)).toEqual(["TASK_RUNNING", "TASK_KILLING"]);
});
