import { setTimeout as delay } from "node:timers/promises";
import { waitFor } from "@drover/lib/test/wait";
import { expect, it, onTestFinished } from "vitest";
import { TestExecutors } from "./test/test-executors";

const RECOVERY_MS = 30_000;

it("the recovery timeout of one agent outage does not kill tasks during the next", async () => {
  const executors = await TestExecutors.start("executors-recovery", { MESOS_RECOVERY_TIMEOUT: `${RECOVERY_MS}ms` });
  onTestFinished(() => executors.remove(), 60_000);
  const restartAgent = async () => {
    executors.agent.start();
    await waitFor("the agent", () => /registered with master/i.test(executors.agent.output), 30_000);
  };
  // These two executors use different protocols, each with its own timer.
  const ids = ["command", "pod"];
  const command = { value: "while date; do sleep 0.1; done" };
  await executors.launch("command", { command });
  await executors.launchPod("pod", { pod: { command } });
  for (const id of ids) await executors.reached(id, "TASK_RUNNING");

  const firstDeadline = Date.now() + RECOVERY_MS;
  await executors.killAgent();
  await restartAgent();
  // The injected fault: a second outage that spans the first one's deadline.
  await delay(Math.max(0, firstDeadline - 2_000 - Date.now()));
  await executors.killAgent();
  await delay(Math.max(0, firstDeadline + 2_000 - Date.now()));
  await restartAgent();

  for (const id of ids) {
    const output = () => executors.read(id, id === "pod" ? "tasks/pod/stdout" : "stdout");
    const before = output();
    await expect.poll(output, { timeout: 30_000 }).not.toBe(before);
  }
}, 180_000);
