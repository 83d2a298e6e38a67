import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { BATCH_MS, EventBatcher } from "./event-batcher";

let rereads: unknown[];
let batcher: EventBatcher;

const update = (appId, taskStatus) => batcher.handle({ eventType: "status_update_event", appId, taskStatus });

beforeEach(() => {
  vi.useFakeTimers();
  rereads = [];
  batcher = new EventBatcher(
    (id) => id === "/many",
    (ids) => rereads.push(ids),
  );
});
afterEach(() => vi.useRealTimers());

it("rereads an app that scales up once for all tasks that start within the batch's time", () => {
  for (const state of ["TASK_STARTING", "TASK_RUNNING", "TASK_RUNNING"]) update("/many", state);
  vi.advanceTimersByTime(BATCH_MS - 1);
  update("/many", "TASK_RUNNING");
  expect(rereads).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(rereads).toEqual([["/many"]]);
  update("/many", "TASK_RUNNING");
  vi.runAllTimers();
  expect(rereads).toEqual([["/many"], ["/many"]]);
});

it("rereads any other app at once when a task runs", () => {
  update("/single", "TASK_RUNNING");
  expect(rereads).toEqual([["/single"]]);
});

it.each([
  ["/many", ["/many"]],
  ["/blue", ["/many", "/blue"]],
  [undefined, undefined],
])("a stopping task of %s takes the batch along", (appId, expected) => {
  update("/many", "TASK_RUNNING");
  update(appId, "TASK_KILLING");
  expect(rereads).toEqual([expected]);
  vi.runAllTimers();
  expect(rereads).toHaveLength(1);
});
