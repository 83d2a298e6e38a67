import { expect, it } from "vitest";
import type { EventRow } from "../live/rows";
import type { AgentTask } from "./mesos-task";
import { type Milestones, timelineOf } from "./timeline";

const at = (seconds: number) => new Date(seconds * 1000).toISOString();
const docker = { docker: { image: "shop/web:2" } };
const pull = "Pulling the image shop/web:2, unless it is cached";

/** Each step as "start-end text", in seconds. */
function steps(changes: Partial<AgentTask>, known: Milestones = {}, events: Partial<EventRow>[] = []): string[] {
  const [task_id, other] = [{ value: "web.instance-1._app.1" }, { value: "x" }];
  const state = changes.statuses?.at(-1)?.state ?? "TASK_STAGING";
  const task = { name: "web", task_id, framework_id: other, agent_id: other, state, ...changes };
  const seconds = (time?: string) => (time ? Date.parse(time) / 1000 : "?");
  return timelineOf(task, known, events as EventRow[]).map(
    ({ time, until, isOngoing, text }) =>
      `${seconds(time)}${until ? `-${seconds(until)}` : ""}${isOngoing ? "…" : ""} ${text}`,
  );
}

const status = (state: string, timestamp: number, message?: string) => ({ state: `TASK_${state}`, timestamp, message });

it("shows a pull that has not finished", () => {
  expect(steps({ container: docker }, { stagedAt: at(10) })).toEqual([`10… ${pull}`]);
});

it("ends a failed pull with its error, after Marathon has forgotten the task", () => {
  const statuses = [status("FAILED", 70, "pull access denied")];
  const events = [{ taskState: "TASK_FAILED", time: at(70), stagedAt: at(10) }];
  expect(steps({ container: docker, statuses }, {}, events)).toEqual([
    `10-70 ${pull}`,
    "70 Task failed: pull access denied",
  ]);
});

it("keeps the time of the start, which Mesos overwrites with each health report", () => {
  const statuses = [status("STARTING", 40), status("RUNNING", 300), status("KILLING", 301), status("KILLED", 304)];
  const events = [
    { taskState: "TASK_RUNNING", time: at(41), stagedAt: at(10) },
    { text: "Health check failed", isBad: true, time: at(300) },
  ];
  expect(steps({ container: docker, statuses }, {}, events)).toEqual([
    `10-40 ${pull}`,
    "40-41 Starting",
    "41-301 Running",
    "300 Health check failed",
    "301-304 Stopping",
    "304 Task killed",
  ]);
});

it("puts the pull of a pod's container after its executor's start", () => {
  const container = { mesos: { image: { docker: { name: "shop/web:2" } } } };
  const task = { task_id: { value: "web.instance-1.proxy.1" }, container, statuses: [status("STARTING", 11)] };
  expect(steps(task, { stagedAt: at(10) })).toEqual(["10-11 Preparing the sandbox", `11… ${pull}`]);
});

it("shows that a running task is not ready yet", () => {
  expect(steps({ statuses: [status("RUNNING", 5)] }, { ready: false }).at(-1)).toBe(
    "5… Waiting for its readiness check",
  );
});

it("invents no time for another framework's launch, and no progress for a task that ended without a time", () => {
  expect(steps({ statuses: [status("RUNNING", 5)] })).toEqual(["?-5 Preparing the sandbox", "5… Running"]);
  expect(steps({ state: "TASK_DROPPED" })).toEqual(["? Preparing the sandbox", "? Task dropped"]);
});
