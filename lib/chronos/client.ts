import { attemptsOf, type JobStatus, type RunStatus } from "./job-status";
import { routeFor } from "./model/job";
import { type JobCounters, type JobRun, type JobSummary, statusFromSummary, whyDropped } from "./summary";

/** Sends a request to Chronos and returns its JSON. The error for a 4xx or 5xx response must have a `status`. */
export type ChronosRequest = <T>(path: string, method?: string, body?: unknown) => Promise<T>;

const base = "/v1/scheduler";

/** On an earlier release, the runs of each job take a request. */
const maxDetailed = 40;

/** Marks the id of a run that an earlier release has queued without naming it: the first one after this id. */
const after = "after-";

/** A request that does not fit the job's current state. */
class ConflictError extends Error {
  readonly status = 409;
}

/** Reads and controls the runs of jobs. With a Chronos of an earlier release, it falls back to upstream's routes. */
export class ChronosClient {
  constructor(private readonly request: ChronosRequest) {}

  statuses(): Promise<JobStatus[]> {
    return withFallback(
      async () => (await this.request<{ jobs: JobStatus[] }>(`${base}/jobs/status`)).jobs,
      async () => {
        const [summaries, jobs] = await Promise.all([this.summaries(), this.request<JobCounters[]>(`${base}/jobs`)]);
        const byName = new Map(jobs.map((job) => [job.name, job]));
        const statuses = summaries.map((summary) => statusFromSummary(summary, byName.get(summary.name), []));
        const isNotable = ({ current, lastSuccess = "", lastError = "" }: JobStatus): boolean =>
          current.length > 0 || lastError > lastSuccess;
        const detailed = new Set(statuses.filter(isNotable).slice(0, maxDetailed));
        return Promise.all(
          summaries.map(async (summary, index) => {
            // The job may have been removed since it was listed.
            const runs = detailed.has(statuses[index] as JobStatus)
              ? await this.runs(summary.name).catch(() => [])
              : [];
            return statusFromSummary(summary, byName.get(summary.name), runs);
          }),
        );
      },
    );
  }

  /** @throws an error with status 400 if there is no such job */
  status(name: string): Promise<JobStatus> {
    return withFallback(
      () => this.request<JobStatus>(pathOf("job/status", name)),
      async () => {
        // In this order, a run that is launched between the requests is listed twice instead of not at all.
        const summary = await this.summary(name);
        const runs = await this.runs(name);
        return statusFromSummary(summary, await this.definition(name), runs);
      },
    );
  }

  /**
   * Queues a run, regardless of the schedule.
   * @returns the run's id, for {@link attemptsOfRun}
   * @throws an error with status 409 if the job is disabled, queued, or running and not concurrent
   */
  start(name: string): Promise<string> {
    return withFallback(
      async () => (await this.request<{ id: string }>(pathOf("job/run", name), "POST")).id,
      async () => {
        const summary = await this.summary(name);
        const isConcurrent = summary.state.endsWith("running") && (await this.definition(name)).concurrent === true;
        const reason = whyDropped(summary, isConcurrent);
        if (reason !== undefined) throw new ConflictError(`cannot start ${name}: ${reason}`);
        const dueTimes = (await this.runs(name)).map(({ taskId }) => Number(taskId.split(":")[1]));
        await this.request(pathOf("job", name), "PUT");
        return `${after}${Math.max(0, ...dueTimes)}`;
      },
    );
  }

  /**
   * Stops one run, or all that have not ended. A stopped run is not retried.
   * @returns the ids of the stopped runs
   * @throws an error with status 409 if there is no such run
   */
  stop(name: string, id?: string): Promise<string[]> {
    const query = id === undefined ? "" : `?run=${encodeURIComponent(id)}`;
    return withFallback(
      async () => (await this.request<{ ids: string[] }>(pathOf("job/stop", name) + query, "POST")).ids,
      async () => {
        const { current } = await this.status(name);
        if (current.length === 0) throw new ConflictError(`${name} has no run to stop`);
        if (current.some((run) => run.state === "queued" || (id !== undefined && run.id !== id))) {
          throw new ConflictError(
            "this cluster's Chronos can only stop all running tasks of a job. To update it, run: drover up",
          );
        }
        await this.request(pathOf("task/kill", name), "DELETE");
        return current.map((run) => run.id);
      },
    );
  }

  /** A disabled job starts no runs. Those that are running continue. */
  setDisabled(name: string, disabled: boolean): Promise<void> {
    return withFallback(
      () => this.request(pathOf(disabled ? "job/disable" : "job/enable", name), "POST"),
      async () => {
        const job = { ...(await this.definition(name)), disabled };
        await this.request(`${base}/${routeFor(job)}`, "POST", job);
      },
    );
  }

  private definition(name: string): Promise<JobCounters> {
    return this.request(pathOf("job", name));
  }

  private async summaries(): Promise<JobSummary[]> {
    return (await this.request<{ jobs: JobSummary[] }>(`${base}/jobs/summary`)).jobs;
  }

  private async summary(name: string): Promise<JobSummary> {
    const summary = (await this.summaries()).find((job) => job.name === name);
    if (summary === undefined) throw Object.assign(new Error(`there is no job ${name}`), { status: 400 });
    return summary;
  }

  private async runs(name: string): Promise<JobRun[]> {
    return (await this.request<{ taskStatHistory: JobRun[] }>(pathOf("job/stat", name))).taskStatHistory;
  }
}

/** The attempts of one run, oldest first. Empty once Chronos has forgotten the run. */
export function attemptsOfRun(status: JobStatus, id: string): RunStatus[] {
  const attempts = attemptsOf(status).reverse();
  const isLater = (run: RunStatus): boolean => Number(run.id) > Number(id.slice(after.length));
  const wanted = id.startsWith(after) ? attempts.find(isLater)?.id : id;
  return attempts.filter((run) => run.id === wanted);
}

/** The id by which to follow a run from now on. An earlier release gives a run its id only when it is launched. */
export function lastingId(status: JobStatus, run: RunStatus): string {
  if (run.taskId !== "" || run.attempt > 0) return run.id;
  const known = attemptsOf(status).filter(({ taskId }) => taskId !== "");
  return `${after}${known[0]?.id ?? 0}`;
}

function pathOf(route: string, name: string): string {
  return `${base}/${route}/${encodeURIComponent(name)}`;
}

/** Chronos reports an unknown job with 400, so 404 means that the route does not exist. */
async function withFallback<T>(current: () => Promise<T>, earlier: () => Promise<T>): Promise<T> {
  try {
    return await current();
  } catch (error) {
    if ((error as { status?: number }).status !== 404) throw error;
    return earlier();
  }
}
