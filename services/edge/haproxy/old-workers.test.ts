import { expect, it } from "vitest";
import { MAX_OLD_WORKERS, type OldWorker, workersToStop } from "./old-workers";

/** Workers of 10 bytes each, the newest first. A worker's pid is the number of reloads it has outlived. */
function workers(...changes: Partial<OldWorker>[]): OldWorker[] {
  const defaults = { memoryBytes: 10, connections: 1, sentBytes: 0, lastActive: 0 };
  return changes.map((change, i) => ({ ...defaults, pid: i + 1, reloads: i + 1, ...change }));
}

const stopped = (all: OldWorker[], budget: number) => workersToStop(all, budget).map(({ pid }) => pid);

it("stops no worker while all fit into the budget", () => {
  expect(stopped(workers({}, {}, {}), 30)).toEqual([]);
});

it("stops idle workers before busy ones, the oldest first", () => {
  expect(stopped(workers({}, {}, {}, { lastActive: 3 }, { lastActive: 7 }), 20)).toEqual([3, 2, 4]);
});

it("stops the busy worker with the fewest connections, then the newest", () => {
  const busy = { lastActive: 7 };
  expect(stopped(workers({}, { ...busy, connections: 5 }, busy, busy), 20)).toEqual([3, 4]);
});

it("keeps the worker that was replaced last, even if it exceeds the budget alone", () => {
  expect(stopped(workers({ memoryBytes: 100 }, {}), 20)).toEqual([2]);
});

it("bounds the number of workers when memory is plentiful", () => {
  expect(stopped(workers(...Array(MAX_OLD_WORKERS + 2).fill({})), Number.POSITIVE_INFINITY)).toHaveLength(2);
});
