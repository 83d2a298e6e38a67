/** What a run is waiting for. */
export type RunWait =
  /** `short` names what the closest offer lacked. It is empty if Mesos has sent no offer since the run was queued. */
  | { kind: "resources"; needs: Record<ResourceName, number>; short: ResourceName[] }
  /** No offer has satisfied all of these. */
  | { kind: "constraints"; constraints: string[] }
  /** Another task has mounted these block volumes. */
  | { kind: "volume"; volumes: string[] }
  | { kind: "retry"; at: string }
  /** Another run of the same job, which is not concurrent. */
  | { kind: "run"; id: string }
  /** The task of an async job has exited without reporting its result. */
  | { kind: "report" };

export type ResourceName = "cpus" | "mem" | "disk";

/** `starting`: launched, but its image is still being pulled or its files fetched. */
export type RunState = "queued" | "starting" | "running" | "stopping" | "succeeded" | "failed" | "stopped";

/** One attempt of a run. Times are in ISO 8601. */
export interface RunStatus {
  /** The time at which the run was first due, in milliseconds. All of its attempts have the same id. */
  id: string;
  taskId: string;
  /** 0 for the first one. */
  attempt: number;
  state: RunState;
  /** When the attempt entered its state. */
  since: string;
  /** Absent if the attempt was never launched. */
  agentId?: string;
  startedAt?: string;
  waitsFor?: RunWait;
  /** Why the attempt failed or was stopped, such as its exit code. */
  message?: string;
  /** Mesos' reason for a failure, such as `REASON_CONTAINER_LIMITATION_MEMORY`. */
  reason?: string;
  /** Set on a failed attempt that was followed by a retry. */
  isRetried?: true;
}

/** The response to `GET job/status/<name>`, and an entry of `GET jobs/status`. Times are in ISO 8601. */
export interface JobStatus {
  name: string;
  disabled: boolean;
  /** Chronos disabled the job after too many failures, and nobody has acknowledged that. */
  isDisabledByFailures?: true;
  /** Empty for a job with parents. */
  schedule: string;
  parents: string[];
  nextRun?: string;
  /** The job's `maxCompletionTime`. */
  timeoutSeconds?: number;
  lastSuccess?: string;
  /** When a run last failed after all its retries. */
  lastError?: string;
  /** The attempts that have not ended, oldest run first. */
  current: RunStatus[];
  /** The attempts that have ended, newest first. `GET jobs/status` lists only the newest, and the newest failure. */
  ended: RunStatus[];
  /** A run is due, but cannot start because the run `by` has not ended. */
  blocked?: { by: string; since: string };
  /** The job is not triggered, because the last run of this parent, or of a job further up, failed. */
  failedAncestor?: { name: string; since: string };
}

export function hasEnded({ state }: RunStatus): boolean {
  return state === "succeeded" || state === "failed" || state === "stopped";
}

/** The job's attempts that Chronos still knows, by run and attempt, newest first. */
export function attemptsOf({ current, ended }: JobStatus): RunStatus[] {
  return [...current, ...ended].sort((a, b) => Number(b.id) - Number(a.id) || b.attempt - a.attempt);
}

/** `idle`, `queued` or `2 running`, as in Chronos' `GET jobs/summary`. */
export function stateOf({ current }: JobStatus): string {
  const launched = current.filter(({ state }) => state !== "queued").length;
  if (launched > 0) return `${launched} running`;
  return current.length > 0 ? "queued" : "idle";
}
