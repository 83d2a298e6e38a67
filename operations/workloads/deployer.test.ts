import type { MarathonAccess } from "@drover/lib/marathon/client";
import { afterEach, expect, it, vi } from "vitest";
import { removeAndWait } from "./deployer";

vi.mock("node:timers/promises", () => ({ setTimeout: async (ms: number) => vi.advanceTimersByTime(ms) }));
afterEach(() => vi.useRealTimers());

it("waits for an app's kill grace period in addition to the usual time", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  const marathon = {
    tryFindApp: async () => ({ id: "/db", taskKillGracePeriodSeconds: 60 }),
    deleteApp: async () => ({ deploymentId: "removal" }),
    deployments: async () => [{ currentStep: 1, steps: [{ actions: [{ action: "StopApplication", app: "/db" }] }] }],
  };
  await expect(removeAndWait({ marathon } as unknown as MarathonAccess, "/db")).rejects.toThrow(
    "the tasks of db have not stopped after 120 s",
  );
});
