import type { JobStatus, RunStatus } from "./job-status";

/** An entry of Chronos' `GET jobs/summary`. */
export interface JobSummary {
  name: string;
  /** "idle", "queued" or "2 running". */
  state: string;
  schedule?: string;
  parents?: string[];
  disabled: boolean;
  /** Present when a run is queued while others are running. */
  queued?: true;
  /** When a cron schedule is due next. */
  nextRun?: string;
}

/** An entry of `taskStatHistory` in `GET job/stat/<name>`, which lists the newest run first. */
export interface JobRun {
  taskId: string;
  slaveId: string;
  status: "Running" | "Success" | "Fail";
  /** Why the run failed, such as its exit code. */
  message?: string;
  /** `12/31/24 23:59:59` in UTC, or `N/A`. */
  startTime: string;
  endTime?: string;
}

/** The fields of `GET job/<name>` that describe its runs. */
export interface JobCounters {
  name: string;
  lastSuccess?: string;
  lastError?: string;
  concurrent?: boolean;
  maxCompletionTime?: number;
}

/** Why Chronos would drop a manual run of a job. It responds with 204 even then, as upstream does. */
export function whyDropped({ state, schedule, disabled, queued }: JobSummary, concurrent: boolean): string | undefined {
  if (disabled) {
    const cause = schedule?.startsWith("R0/") ? " because its schedule has no repetitions left" : "";
    return `the job is disabled${cause}. Enable it, then run it again`;
  }
  if (queued || state === "queued")
    return "a run is already queued. It is waiting for a slave with free resources, or for a block volume";
  if (state.endsWith("running") && !concurrent) {
    return 'the job is already running. Wait for it to finish, stop it, or set "concurrent": true';
  }
  return undefined;
}

/**
 * A job's status as far as upstream's routes show it, for a Chronos of an earlier release. They do not say what a run
 * waits for or since when, and a run that is not launched yet has no task id.
 */
export function statusFromSummary(summary: JobSummary, job: JobCounters | undefined, runs: JobRun[]): JobStatus {
  const { name, disabled, state, schedule = "", parents = [] } = summary;
  const { lastSuccess, lastError, maxCompletionTime, concurrent } = job ?? {};
  const now = new Date().toISOString();
  const attempts = attemptsFrom(runs, now);
  const current = attempts.filter((run) => run.state === "running");
  const ended = attempts.filter((run) => run.state !== "running").reverse();
  const [last] = ended;
  // A failure counts as the job's error only after the last retry.
  const isRetrying = !disabled && last?.state === "failed" && !last.isRetried && (lastError ?? "") < last.since;
  if (isRetrying) last.isRetried = true;
  const isStarting = Number.parseInt(state, 10) > current.length;
  if (isRetrying || isStarting || summary.queued || state === "queued") {
    const newId = Math.max(Date.now(), ...attempts.map(({ id }) => Number(id) + 1));
    const run = isRetrying ? { id: last.id, attempt: last.attempt + 1 } : { id: String(newId), attempt: 0 };
    current.push({ ...run, taskId: "", state: isStarting ? "starting" : "queued", since: now });
  }
  const dueMs = Date.parse(summary.nextRun ?? /^R(?!0\/)\d*\/([^/]+)/.exec(schedule)?.[1] ?? "");
  const nextRun = disabled || Number.isNaN(dueMs) ? undefined : new Date(dueMs).toISOString();
  const blocker = concurrent ? undefined : current.find((run) => run.state === "running");
  return {
    ...{ name, disabled, schedule, parents, current, ended },
    ...(nextRun && { nextRun }),
    ...(maxCompletionTime ? { timeoutSeconds: maxCompletionTime } : {}),
    ...(lastSuccess && { lastSuccess }),
    ...(lastError && { lastError }),
    ...(blocker &&
      nextRun &&
      nextRun < now && { blocked: { by: blocker.id, since: nextRun > blocker.since ? nextRun : blocker.since } }),
  };
}

/** Oldest first. A retry belongs to the latest failed attempt before it that has no retry yet. */
function attemptsFrom(runs: JobRun[], now: string): RunStatus[] {
  const partsOf = ({ taskId }: JobRun): number[] => taskId.split(":", 3).slice(1).map(Number);
  const attempts: RunStatus[] = [];
  for (const run of runs.toSorted((a, b) => Number(partsOf(a)[0]) - Number(partsOf(b)[0]))) {
    const [dueMs = 0, attempt = 0] = partsOf(run);
    const before = attempts.findLast((it) => it.state === "failed" && !it.isRetried && it.attempt === attempt - 1);
    if (before) before.isRetried = true;
    const startedAt = isoTime(run.startTime);
    const failure = run.message ? "failed" : "stopped";
    attempts.push({
      id: before?.id ?? String(dueMs),
      taskId: run.taskId,
      attempt,
      state: ({ Running: "running", Success: "succeeded", Fail: failure } as const)[run.status],
      since: isoTime(run.endTime) ?? startedAt ?? now,
      agentId: run.slaveId,
      ...(startedAt && { startedAt }),
      ...(run.message && { message: run.message }),
    });
  }
  return attempts;
}

/** Converts Chronos' `12/31/24 23:59:59` to ISO 8601. */
function isoTime(time = ""): string | undefined {
  const [, month, day, year, clock] = /^(\d\d)\/(\d\d)\/(\d\d) (\S+)$/.exec(time) ?? [];
  return clock && `20${year}-${month}-${day}T${clock}.000Z`;
}
