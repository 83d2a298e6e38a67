import type { Instance } from "@drover/lib/marathon/model/instance";
import { appOf } from "@drover/lib/marathon/test/sample-app";
import { freePort } from "@drover/lib/test/port";
import { afterEach, expect, it, vi } from "vitest";
import { HealthMonitor } from "./health-monitor";

afterEach(() => {
  vi.useRealTimers();
});

it("a task that is killed as unhealthy is not checked again", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const check = { protocol: "TCP", gracePeriodSeconds: 0, maxConsecutiveFailures: 1, intervalSeconds: 5 };
  const app = appOf({ healthChecks: [check] });
  const hostPorts = [await freePort()];
  const at = new Date().toISOString();
  const instance = {
    id: "i",
    host: "127.0.0.1",
    hostPorts,
    state: "TASK_RUNNING",
    goal: "run",
    stagedAt: at,
  } as Instance;
  let failures = 0;
  const killed = new Promise<void>((resolve) => {
    const monitor: HealthMonitor = new HealthMonitor({
      onFailed: () => {
        failures++;
        // The next check is scheduled only after this callback returns.
        setImmediate(() => vi.advanceTimersByTime(5_000));
      },
      onChanged: () => {},
      onFailureLimit: (unhealthy) => {
        monitor.update({ ...unhealthy, goal: "stop" }, app);
        resolve();
      },
    });
    monitor.update(instance, app);
    vi.advanceTimersByTime(0);
  });
  await killed;
  // Closing the last connection takes a few event loop turns, and clears its timeout.
  for (let rounds = 0; rounds < 3; rounds++) await new Promise((resolve) => setImmediate(resolve));
  expect([failures, vi.getTimerCount()]).toEqual([2, 0]);
});
