import type { Rounds } from "./graph";
import type { Job } from "./job";
import { formatTaskId, parseTaskId } from "./task-id";

/** One run of a job, from the moment it is due. */
export interface Run {
  taskId: string;
  dueMs: number;
  /** 0 for the first one. */
  attempt: number;
  /** From `PUT job/{name}?arguments=`; replaces the job's arguments. */
  arguments?: string;
  /** Set on a retry: the id of the run that it repeats. See {@link runIdOf}. */
  runId?: string;
}

/** A run that waits for an offer. */
export interface QueuedRun extends Run {
  queuedAtMs: number;
  /** Queued by the job's schedule, which advances only when this run is launched. */
  isScheduled?: true;
}

/** A retry or a lost launch that is waiting to be queued again. */
export interface DelayedRun extends Run {
  notBeforeMs: number;
}

/** A run whose launch has been sent to Mesos, or is about to be. */
export interface ActiveRun extends Run {
  agentId: string;
  launchedAtMs: number;
  /** Mesos has sent at least one status update. */
  isConfirmed: boolean;
  startedAtMs?: number;
  /** A user requested the kill, so the run is not retried. */
  isToBeKilled?: true;
  /** When the run was told to stop, or its task exited without the report that {@link awaitsReport} expects. */
  endingSinceMs?: number;
  /** The kill enforces the job's timeout, so the run counts as failed. */
  isTimedOut?: true;
  /** When the job's parents first triggered a run that was dropped because of this one. */
  blocksSinceMs?: number;
  /** Mesos has reported TASK_KILLING, because the slave is drained or for another reason. */
  killedBy?: "drain" | "other";
  /** The block volumes that the task mounts; the job's definition may change while it runs. */
  volumes?: string[];
  /** An async job's task has exited, and its outcome is expected through `PUT task/{id}`. */
  awaitsReport?: true;
}

/** A task that belongs to no run, for example because its job was deleted. It holds its block volumes until it exits. */
export interface DetachedTask {
  taskId: string;
  agentId: string;
  volumes: string[];
  isToBeKilled?: true;
}

/** A history entry for a running or finished run. */
export interface RunReport {
  taskId: string;
  /** As in {@link Run}. */
  runId?: string;
  /** Empty for a run that was stopped before its launch. */
  agentId: string;
  startedAtMs?: number;
  endedAtMs?: number;
  status: "Running" | "Success" | "Fail";
  /** Why the run failed, such as its exit code. */
  message?: string;
  /** Mesos' reason for the failure. */
  reason?: string;
  /** The run was stopped on request. Upstream has no status for that, so it is `Fail`. */
  isStopped?: true;
  isRetried?: true;
  elementsProcessed?: number;
}

/** A job's runtime state. */
export interface Activity {
  queued?: QueuedRun;
  delayed: DelayedRun[];
  active: ActiveRun[];
  rounds: Rounds;
  /** Newest first. */
  history: RunReport[];
  /** Chronos disabled the job, because of `--disable_after_failures`. */
  isDisabledByFailures?: true;
}

export interface JobRecord {
  job: Job;
  activity: Activity;
}

export const noActivity: Activity = { delayed: [], active: [], rounds: {}, history: [] };

/** @param runArguments replaces the job's arguments for a manual run */
export function newRun(job: Job, dueMs: number, attempt = 0, runArguments?: string): Run {
  const words = runArguments ?? job.arguments.join(" ");
  const taskId = formatTaskId({ dueMs, attempt, jobName: job.name, arguments: words });
  return { taskId, dueMs, attempt, ...(runArguments === undefined ? {} : { arguments: runArguments }) };
}

/** The id that all attempts of a run share: the due time of the first. */
export function runIdOf({ runId, taskId }: Run | RunReport): string {
  return runId ?? String(parseTaskId(taskId)?.dueMs ?? 0);
}

/** `idle`, `queued` or `2 running` */
export function currentState({ active, queued }: Activity): string {
  if (active.length > 0) return `${active.length} running`;
  return queued ? "queued" : "idle";
}
