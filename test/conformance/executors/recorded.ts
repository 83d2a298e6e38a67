import type { TaskInfo, TaskStatus } from "@drover/lib/mesos/types";

/** A status update from an upstream executor, without the fields that vary between runs. */
type Update = Pick<TaskStatus, "state" | "message" | "reason" | "healthy" | "check_status">;

interface Recorded {
  task: Partial<TaskInfo>;
  /** Kill the task as soon as it reports TASK_RUNNING. */
  isKilled?: boolean;
  updates: Update[];
}

const starting: Update = { state: "TASK_STARTING" };
const running: Update = { state: "TASK_RUNNING" };
const killing: Update = { state: "TASK_KILLING" };
const terminated = (signal: string) => `Command terminated with signal ${signal}`;
const second = { nanoseconds: 1_000_000_000 };
const everySecond = { delay_seconds: 0, interval_seconds: 1 };
const health = (healthy: boolean): Update => ({
  ...{ state: "TASK_RUNNING", reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED", healthy },
});
const checked = (command: { exit_code?: number }) => ({ check_status: { type: "COMMAND" as const, command } });

/** Tasks that ran on Mesos with upstream's executors, and all the updates that they sent. */
export const recorded: Readonly<Record<string, Recorded>> = {
  "a command that succeeds": {
    task: { command: { value: "true" } },
    updates: [starting, running, { state: "TASK_FINISHED", message: "Command exited with status 0" }],
  },
  "a command that fails": {
    task: { command: { value: "exit 3" } },
    updates: [starting, running, { state: "TASK_FAILED", message: "Command exited with status 3" }],
  },
  "a killed command": {
    task: { command: { value: "sleep 1000" } },
    isKilled: true,
    updates: [starting, running, killing, { state: "TASK_KILLED", message: terminated("Terminated") }],
  },
  "a killed command that ignores SIGTERM": {
    task: {
      command: { value: "trap '' TERM; while true; do sleep 0.1; done" },
      kill_policy: { grace_period: { nanoseconds: 300_000_000 } },
    },
    isKilled: true,
    updates: [starting, running, killing, { state: "TASK_KILLED", message: terminated("Killed") }],
  },
  "a command that takes too long": {
    task: { command: { value: "sleep 1000" }, max_completion_time: second },
    updates: [
      ...[starting, running],
      { state: "TASK_FAILED", reason: "REASON_MAX_COMPLETION_TIME_REACHED", message: terminated("Terminated") },
    ],
  },
  "a healthy command": {
    task: {
      command: { value: "sleep 1000" },
      health_check: { type: "COMMAND", command: { value: "true" }, ...everySecond, grace_period_seconds: 1 },
    },
    updates: [starting, running, health(true)],
  },
  "a command that is never healthy": {
    task: {
      command: { value: "sleep 1000" },
      health_check: {
        ...{ type: "COMMAND", command: { value: "false" }, ...everySecond, timeout_seconds: 5 },
        ...{ grace_period_seconds: 2, consecutive_failures: 3 },
      },
    },
    updates: [
      ...[starting, running, health(false), health(false), health(false), killing],
      { state: "TASK_KILLED", message: terminated("Terminated"), healthy: false },
    ],
  },
  "a command with a check": {
    task: {
      command: { value: "sleep 1000" },
      check: { type: "COMMAND", command: { command: { value: "exit 7" } }, ...everySecond },
    },
    updates: [
      { ...starting, ...checked({}) },
      { ...running, ...checked({}) },
      { ...running, reason: "REASON_TASK_CHECK_STATUS_UPDATED", ...checked({ exit_code: 7 }) },
    ],
  },
  "a Docker container": {
    task: {
      command: { value: "sleep 1000" },
      container: { type: "DOCKER", docker: { image: "debian:bookworm-slim", network: "BRIDGE" } },
    },
    updates: [starting, running],
  },
};
