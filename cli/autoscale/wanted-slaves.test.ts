import type { QueueEntry } from "@drover/lib/marathon/types";
import { expect, it } from "vitest";
import { type Demand, waitingFor, wantedSlaves } from "./wanted-slaves";

const demand = (change: Partial<Demand>): Demand => ({
  ...{ slaves: 4, slave: { cpus: 4, mem: 8000 }, used: { cpus: 12, mem: 1000 }, waiting: { cpus: 0, mem: 0 } },
  held: 0,
  ...change,
});

it.each([
  ["as many more as what waits needs, by its scarcer resource", { waiting: { cpus: 1, mem: 17_000 } }, 7],
  ["no more than allowed", { waiting: { cpus: 400, mem: 0 } }, 9],
  ["as many as there are, where one less would be too full", {}, 4],
  ["one less at a time, where little is used", { used: { cpus: 1, mem: 100 } }, 3],
  ["as many as there are, while one is inactive", { used: { cpus: 1, mem: 100 }, held: 4 }, 4],
  ["no less than allowed", { slaves: 2, used: { cpus: 0, mem: 0 } }, 2],
])("%s", (_what, change, wanted) => {
  expect(wantedSlaves(demand(change), { min: 2, max: 9 })).toBe(wanted);
});

it("ignores instances that wait for a constraint", () => {
  const entry = (reason: string, count: number) =>
    ({
      ...{ count, app: { cpus: 2, mem: 100 } },
      processedOffersSummary: { rejectSummaryLastOffers: [{ reason, declined: 3 }], rejectSummaryLaunchAttempt: [] },
    }) as unknown as QueueEntry;
  expect(waitingFor([entry("InsufficientCpus", 3), entry("UnfulfilledConstraint", 50)], { cpus: 2, mem: 100 })).toEqual(
    { cpus: 6, mem: 300 },
  );
  expect(waitingFor([entry("InsufficientCpus", 3)], { cpus: 1, mem: 100 }), "too large for any").toEqual({
    cpus: 0,
    mem: 0,
  });
});

it("counts a pod's containers and its executor", () => {
  const resources = { cpus: 1, mem: 100 };
  const entry = {
    count: 2,
    pod: { containers: [{ resources }, { resources }], executorResources: { cpus: 0.5, mem: 32 } },
    processedOffersSummary: { rejectSummaryLastOffers: [{ reason: "InsufficientMemory", declined: 1 }] },
  } as QueueEntry;
  expect(waitingFor([entry], { cpus: 4, mem: 8000 })).toEqual({ cpus: 5, mem: 464 });
});
