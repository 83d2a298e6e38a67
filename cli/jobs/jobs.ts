import { ChronosClient } from "@drover/lib/chronos/client";
import { type JobStatus, type RunStatus, stateOf } from "@drover/lib/chronos/job-status";
import { formatDuration } from "@drover/lib/duration";
import { exitMessage, shortMessage } from "@drover/lib/verdict/reasons";
import { type Verdict, verdictOf } from "@drover/lib/verdict/verdict";
import { jobSummaries, notFound } from "../apps/find";
import type { ClusterApi } from "../cluster/api";

/** An entry of `drover jobs --json`. */
export interface Job {
  name: string;
  /** An ISO 8601 repeating interval, a cron expression, or the job's parents. */
  runs: string;
  /** "idle", "queued", "1 running" or "disabled". */
  state: string;
  /** ISO 8601, or null for never. */
  lastSuccess: string | null;
  lastError: string | null;
  /** Why the last run failed, if it did. */
  failure?: string;
  /** When the last run was stopped, if it was. */
  lastStopped?: string;
  /** The runs that have not ended, if there are any. */
  current?: RunStatus[];
  verdict: Verdict;
}

export function chronosOf(cluster: ClusterApi): ChronosClient {
  return new ChronosClient((path, method, body) => cluster.request("chronos", path, { method, body }));
}

const timeOf = (time: string | null | undefined): number => (time ? Date.parse(time) : 0);

function hasFailed({ lastSuccess, lastError }: Partial<Pick<Job, "lastSuccess" | "lastError">>): boolean {
  return timeOf(lastError) > timeOf(lastSuccess);
}

export async function allJobs(cluster: ClusterApi): Promise<Job[]> {
  return (await chronosOf(cluster).statuses()).map(jobOf);
}

function jobOf(status: JobStatus): Job {
  const { name, schedule, parents, disabled, lastSuccess = null, lastError = null, current, ended } = status;
  const failed = hasFailed(status) ? ended.find(({ state }) => state === "failed") : undefined;
  const failure = failed && shortMessage(exitMessage(failed));
  return {
    name,
    runs: schedule || `after ${parents.join(" and ")}`,
    state: disabled ? "disabled" : stateOf(status),
    lastSuccess,
    lastError,
    ...(failure && { failure }),
    ...(ended[0]?.state === "stopped" && { lastStopped: ended[0].since }),
    ...(current.length > 0 && { current }),
    verdict: verdictOf(status),
  };
}

/** The result of a job's last run: "failed 5 min ago". */
export function lastRun(job: Job, now: number): string {
  const ago = (time: string | null): string => `${formatDuration(now - timeOf(time))} ago`;
  if (job.lastStopped) return `stopped ${ago(job.lastStopped)}`;
  if (hasFailed(job)) return `failed ${ago(job.lastError)}`;
  if (job.lastSuccess) return `succeeded ${ago(job.lastSuccess)}`;
  return job.current?.some(({ agentId }) => agentId !== undefined) ? "has not ended" : "has not run";
}

/** A job's state, with how long its oldest run has been in it: "1 running for 5 min". */
export function currentState({ state, current = [] }: Job, now: number): string {
  const launched = current.filter((run) => run.state !== "queued");
  const [oldest] = launched.length > 0 ? launched : current;
  if (oldest === undefined) return state;
  const prefix = state === "disabled" ? `disabled, ${launched.length} running` : state;
  return `${prefix} for ${formatDuration(now - timeOf(oldest.startedAt ?? oldest.since))}`;
}

/** What keeps a job from working. The time of a failure has its own column. */
export function problemsOf({ verdict, failure }: Job, now: number): string {
  const waits = verdict.reasons
    .filter(({ state }) => state !== "failing")
    .map(({ text, since }) => (since ? `${text}, for ${formatDuration(now - timeOf(since))}` : text));
  return [...waits, ...(failure ? [failure] : [])].join("; ");
}

/**
 * Acts on a job.
 * @throws Error that suggests the nearest name if there is no such job, or Chronos's reason for a rejection
 */
export async function withJob<T>(
  cluster: ClusterApi,
  name: string,
  act: (chronos: ChronosClient) => Promise<T>,
): Promise<T> {
  const names = (await jobSummaries(cluster)).map((job) => job.name);
  if (!names.includes(name)) throw notFound("job", name, names, "`drover jobs`");
  return act(chronosOf(cluster)).catch((error: Error & { status?: number }) => {
    const [, message] = (error.status === 409 && /"message":("(?:[^"\\]|\\.)*")/.exec(error.message)) || [];
    throw message === undefined ? error : new Error(JSON.parse(message));
  });
}

/**
 * Queues a run of a job, regardless of its schedule.
 * @returns the run's id
 * @throws Error when the job does not exist, or when Chronos would drop the run
 */
export function runJob(cluster: ClusterApi, name: string): Promise<string> {
  return withJob(cluster, name, (chronos) => chronos.start(name));
}
