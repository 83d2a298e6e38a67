import { nearest } from "@drover/lib/nearest";
import type { ClusterApi } from "../cluster/api";
import { formatDuration } from "../terminal/format";

/** What `drover jobs` tells of a job of Chronos. */
export interface Job {
  name: string;
  /** When it runs: an ISO 8601 repeating interval, a cron expression, or the jobs that it follows. */
  runs: string;
  /** "idle", "queued", "1 running", "disabled". */
  state: string;
  /** ISO 8601, or null where that never happened. */
  lastSuccess: string | null;
  lastError: string | null;
}

interface Summary {
  name: string;
  state: string;
  schedule?: string;
  parents?: string[];
  disabled: boolean;
  /** Present when a run is queued while others are running. */
  queued?: true;
}

interface Details {
  name: string;
  lastSuccess?: string;
  lastError?: string;
}

export async function allJobs(cluster: ClusterApi): Promise<Job[]> {
  const [{ jobs: summaries }, details] = await Promise.all([
    cluster.request<{ jobs: Summary[] }>("chronos", "/v1/scheduler/jobs/summary"),
    cluster.request<Details[]>("chronos", "/v1/scheduler/jobs"),
  ]);
  const detailsOf = new Map(details.map((job) => [job.name, job]));
  return summaries.map(({ name, state, schedule, parents = [], disabled }) => ({
    name,
    runs: schedule || `after ${parents.join(" and ")}`,
    state: disabled ? "disabled" : state,
    lastSuccess: detailsOf.get(name)?.lastSuccess || null,
    lastError: detailsOf.get(name)?.lastError || null,
  }));
}

/** How the last run of a job went: "failed 5 min ago". */
export function lastRun({ lastSuccess, lastError }: Job, now: number): string {
  const [success, failure] = [lastSuccess, lastError].map((time) => (time ? Date.parse(time) : 0)) as [number, number];
  if (success === 0 && failure === 0) return "has not run";
  return failure > success
    ? `failed ${formatDuration(now - failure)} ago`
    : `succeeded ${formatDuration(now - success)} ago`;
}

/**
 * Queues a run of a job, whatever its schedule says.
 * @throws Error when the job does not exist, or when Chronos would drop the run
 */
export async function runJob(cluster: ClusterApi, name: string): Promise<void> {
  const { jobs } = await cluster.request<{ jobs: Summary[] }>("chronos", "/v1/scheduler/jobs/summary");
  const summary = jobs.find((job) => job.name === name);
  if (summary === undefined) {
    const meant = nearest(
      name,
      jobs.map((job) => job.name),
    );
    throw new Error(
      `there is no job ${name}${meant ? `, did you mean ${meant}?` : "; `drover jobs` shows those there are"}`,
    );
  }
  const path = `/v1/scheduler/job/${encodeURIComponent(name)}`;
  // Chronos answers 204 for a run that it drops, as upstream does.
  const reason = await whyDropped(summary, () => cluster.request<{ concurrent?: boolean }>("chronos", path));
  if (reason !== undefined) throw new Error(`cannot start ${name}: ${reason}`);
  await cluster.request("chronos", path, { method: "PUT" });
}

async function whyDropped(
  { state, schedule, disabled, queued }: Summary,
  definition: () => Promise<{ concurrent?: boolean }>,
): Promise<string | undefined> {
  if (disabled) {
    const cause = schedule?.startsWith("R0/") ? " because its schedule has no repetitions left" : "";
    return `the job is disabled${cause}. Post it with "disabled": false, then run it again`;
  }
  if (queued || state === "queued")
    return "a run is already queued. It is waiting for a slave with room, or for a block volume";
  if (state.endsWith("running") && !(await definition()).concurrent) {
    return 'the job is already running. Wait for it to finish, or set "concurrent": true';
  }
  return undefined;
}
