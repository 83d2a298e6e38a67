import type { JobRun as ChronosRun } from "@drover/lib/chronos/summary";

/** A running or ended Mesos task. Times are in ISO 8601. */
export interface TaskRow {
  id: string;
  /** The task's name in Mesos. */
  name: string;
  /** The id of the app, or the name of the job, that the task belongs to. Other frameworks' tasks have neither. */
  app?: string;
  job?: string;
  agentId: string;
  /** Such as `TASK_FAILED`. */
  state: string;
  /** Why the task ended: its exit status, a failed health check or the memory limit. */
  reason?: string;
  startedAt?: string;
  endedAt?: string;
  cpus: number;
  memMb: number;
  /** The directory of `stdout` and `stderr`, relative to `/api/`. */
  outputPath: string;
}

/** A run of a job. The console adds `startedAt` and `task` to Chronos' own fields. */
export interface JobRun extends ChronosRun {
  /** `12/31/24 23:59:59` in UTC, or `N/A`. */
  startTime: string;
  duration?: string;
  /** `startTime` in ISO 8601. */
  startedAt?: string;
  /** Absent if the slave is unreachable or has forgotten the task. */
  task?: TaskRow;
}
