import { type JobRun, whyDropped } from "@drover/lib/chronos/summary";
import { type LogOptions, printTaskLogs, taskName } from "@drover/lib/marathon/app-log";
import { shortMessage } from "@drover/lib/marathon/why-waiting";
import type { TaskLocation } from "@drover/lib/mesos/sandbox";
import { jobPath, jobSummaries, notFound } from "../apps/find";
import type { ClusterApi } from "../cluster/api";
import { formatDuration } from "../terminal/format";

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
}

/** Each failure takes a request. */
const maxExplained = 20;

const timeOf = (time: string | null): number => (time ? Date.parse(time) : 0);

export function hasFailed({ lastSuccess, lastError }: Job): boolean {
  return timeOf(lastError) > timeOf(lastSuccess);
}

async function runsOf(cluster: ClusterApi, name: string): Promise<JobRun[]> {
  const path = `/v1/scheduler/job/stat/${encodeURIComponent(name)}`;
  return (await cluster.request<{ taskStatHistory: JobRun[] }>("chronos", path)).taskStatHistory;
}

export async function allJobs(cluster: ClusterApi): Promise<Job[]> {
  const [summaries, details] = await Promise.all([
    jobSummaries(cluster),
    cluster.request<{ name: string; lastSuccess?: string; lastError?: string }[]>("chronos", "/v1/scheduler/jobs"),
  ]);
  const detailsOf = new Map(details.map((job) => [job.name, job]));
  const jobs = summaries.map(
    ({ name, state, schedule, parents = [], disabled }): Job => ({
      name,
      runs: schedule || `after ${parents.join(" and ")}`,
      state: disabled ? "disabled" : state,
      lastSuccess: detailsOf.get(name)?.lastSuccess || null,
      lastError: detailsOf.get(name)?.lastError || null,
    }),
  );
  const explain = async (job: Job): Promise<void> => {
    // The job may have been removed since it was listed.
    const runs = await runsOf(cluster, job.name).catch(() => []);
    const message = runs.find((run) => run.message)?.message;
    if (message) job.failure = shortMessage(message);
  };
  await Promise.all(jobs.filter(hasFailed).slice(0, maxExplained).map(explain));
  return jobs;
}

/** The result of a job's last run: "failed 5 min ago". */
export function lastRun(job: Job, now: number): string {
  if (hasFailed(job)) return `failed ${formatDuration(now - timeOf(job.lastError))} ago`;
  return job.lastSuccess ? `succeeded ${formatDuration(now - timeOf(job.lastSuccess))} ago` : "has not run";
}

/**
 * Queues a run of a job, regardless of its schedule.
 * @throws Error when the job does not exist, or when Chronos would drop the run
 */
export async function runJob(cluster: ClusterApi, name: string): Promise<void> {
  const jobs = await jobSummaries(cluster);
  const summary = jobs.find((job) => job.name === name);
  const names = jobs.map((job) => job.name);
  if (summary === undefined) throw notFound("job", name, names, "`drover jobs`");
  const isRunning = summary.state.endsWith("running");
  const definition = isRunning ? await cluster.request<{ concurrent?: boolean }>("chronos", jobPath(name)) : {};
  const reason = whyDropped(summary, definition.concurrent ?? false);
  if (reason !== undefined) throw new Error(`cannot start ${name}: ${reason}`);
  await cluster.request("chronos", jobPath(name), { method: "PUT" });
}

interface MesosSummary {
  slaves: { id: string; hostname: string }[];
  frameworks: { id: string; name: string; active?: boolean }[];
}

/**
 * Prints the output of a job's last run, or with `previous` of the one before. Following ends with the run.
 * @returns whether there is such a run
 */
export async function printJobLog(
  cluster: ClusterApi,
  name: string,
  options: LogOptions,
  print: (text: string) => void,
  warn: (text: string) => void,
): Promise<boolean> {
  let run = (await runsOf(cluster, name))[options.previous ? 1 : 0];
  if (!run) return false;
  const { taskId, slaveId } = run;
  const { slaves, frameworks } = await cluster.request<MesosSummary>("mesos", "/state-summary");
  const host = slaves.find(({ id }) => id === slaveId)?.hostname;
  const chronos = frameworks.filter((framework) => /chronos/i.test(framework.name));
  const frameworkId = (chronos.find(({ active }) => active) ?? chronos[0])?.id;
  if (host === undefined) warn("the output is unavailable, because the run's slave has left the cluster");
  else if (frameworkId === undefined) warn("the output is unavailable, because Chronos is not registered with Mesos");
  else {
    let isFirst = true;
    const findTasks = async (): Promise<TaskLocation[]> => {
      if (!isFirst) run = (await runsOf(cluster, name)).find((each) => each.taskId === taskId);
      const isShown = isFirst || run?.status === "Running";
      isFirst = false;
      return isShown ? [{ taskId, host }] : [];
    };
    await printTaskLogs(cluster, { frameworkId, findTasks }, options, print, warn);
  }
  const outcome = { Running: "is running", Success: "succeeded", Fail: "failed" }[run?.status ?? "Running"];
  warn(
    `${host ? taskName(taskId, cluster.machineName(host)) : name} ${outcome}${run?.message ? `: ${run.message}` : ""}`,
  );
  return true;
}
