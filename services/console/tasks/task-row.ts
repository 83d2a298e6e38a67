import type { RunStatus } from "@drover/lib/chronos/job-status";
import type { JobRun as ChronosRun } from "@drover/lib/chronos/summary";
import type { Tone } from "../live/task-states";

/** A running or ended Mesos task. Times are in ISO 8601. */
export interface TaskRow {
  id: string;
  /** The task's name in Mesos. */
  name: string;
  /** The id of the app or pod, or the name of the job, that the task belongs to. Other frameworks' tasks have neither. */
  app?: string;
  job?: string;
  /** The name of a pod's container. */
  container?: string;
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

/** The response of `/api/slaves/<agent id>/tasks/<task id>`. */
export interface TaskDetails extends TaskRow {
  image?: string;
  timeline: TimelineStep[];
}

/** A phase of a task, or an event in it. */
export interface TimelineStep {
  text: string;
  tone: Tone;
  /** Absent if nothing recorded it. */
  time?: string;
  /** The end of a phase that is over. */
  until?: string;
  isOngoing?: true;
}

/** A file or directory in a sandbox. */
export interface SandboxEntry {
  name: string;
  type: "directory" | "file" | "other";
  /** In bytes. */
  size: number;
  modifiedAt: string;
  /** Why this user cannot read the file. */
  withheld?: string;
}

/** A part of a text file in a sandbox. */
export interface FilePart {
  text: string;
  /** Of the whole file, in bytes. */
  size: number;
  /** Absent for the last part. */
  nextOffset?: number;
}

/** A run of a job. The console adds `state`, `startedAt` and `task` to the fields of Chronos' statistics. */
export interface JobRun extends ChronosRun, Partial<Pick<RunStatus, "state">> {
  /** `12/31/24 23:59:59` in UTC, or `N/A`. */
  startTime: string;
  duration?: string;
  /** `startTime` in ISO 8601. */
  startedAt?: string;
  /** Absent if the slave is unreachable or has forgotten the task. */
  task?: TaskRow;
}
