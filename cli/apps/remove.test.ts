import type { MarathonClient } from "@drover/lib/marathon/client";
import { afterEach, expect, it, vi } from "vitest";
import { removeApp } from "./remove";

vi.mock("node:timers/promises", () => ({ setTimeout: async (ms: number) => vi.advanceTimersByTime(ms) }));
afterEach(() => vi.useRealTimers());

it("waits for an app's kill grace period in addition to the usual time", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  const marathon = {
    tryFindApp: async () => ({ taskKillGracePeriodSeconds: 60 }),
    deleteApp: async () => ({ deploymentId: "removal" }),
    deployments: async () => [{ id: "removal" }],
  } as unknown as MarathonClient;
  await expect(removeApp(marathon, "/db")).rejects.toThrow("have not stopped after 120 s");
});
