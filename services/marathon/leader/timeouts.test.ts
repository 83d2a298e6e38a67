import type { Instance } from "@drover/lib/marathon/model/instance";
import { expect, it } from "vitest";
import { isDueForExpunge, isInactive, overdue } from "./timeouts";

const zero = new Date(0).toISOString();
const instance = (more: Partial<Instance>) =>
  ({ stagedAt: zero, goal: "run", state: "TASK_STAGING", ...more }) as Instance;

it.each<[Partial<Instance>, number, string | undefined]>([
  [{ isConfirmed: false }, 99, undefined],
  [{ isConfirmed: false }, 100, "lost"],
  [{ isConfirmed: true }, 199, undefined],
  [{ isConfirmed: true, state: "TASK_STARTING" }, 200, "late"],
  [{ isConfirmed: true, state: "TASK_RUNNING" }, 900, undefined],
  [{ isConfirmed: true, goal: "stop" }, 900, undefined],
])("a task with %j after %d ms has the launch timeout status %s", (more, nowMs, verdict) => {
  expect(overdue(instance(more), { launchMs: 200, confirmMs: 100 }, nowMs)).toBe(verdict);
});

it("an unreachable task is replaced and then expunged, following its unreachableStrategy", () => {
  const unreachable = instance({ unreachableSince: zero });
  const strategy = { inactiveAfterSeconds: 5, expungeAfterSeconds: 9 };
  const at = (seconds: number) => [
    isInactive(unreachable, strategy, seconds * 1000),
    isDueForExpunge(unreachable, strategy, seconds * 1000),
  ];
  expect([at(4), at(5), at(9)]).toEqual([
    [false, false],
    [true, false],
    [true, true],
  ]);
  expect(isInactive(unreachable, "disabled", 1e12)).toBe(false);
  expect(isInactive(instance({}), { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 }, 1e12)).toBe(false);
});
