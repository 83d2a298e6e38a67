import { isScheduled } from "@drover/lib/chronos/model/job";
import type { JobRecord } from "@drover/lib/chronos/model/run";
import { nextRunMs } from "@drover/lib/chronos/model/timetable";
import { counter, gauge, type Metric, type Sample } from "@drover/lib/http/metrics";
import { isProblem, mainCause, verdictOf } from "@drover/lib/verdict/verdict";
import type { Leader } from "../leader/leader";
import { jobStatus } from "./status-view";

type JobSource = Pick<Leader, "registry" | "launcher">;

/** `GET /metrics/prometheus`. Only the leader reports jobs. The label is `job_name`, because Prometheus reserves `job`. */
export function prometheusMetrics(leader: (JobSource & Partial<Pick<Leader, "notifier">>) | undefined): Metric[] {
  const dropped = leader?.notifier?.dropped().map(({ channel, count }): Sample => [{ channel }, count]);
  return [
    gauge("drover_chronos_leader", "Whether this instance is the leader.", leader !== undefined),
    counter("drover_chronos_dropped_notifications_total", "Failure notifications that were not delivered.", dropped),
    ...(leader ? jobMetrics(leader, Date.now()) : []),
  ];
}

function jobMetrics({ registry, launcher }: JobSource, nowMs: number): Metric[] {
  const [all, inUse] = [registry.all(), registry.volumesInUse()];
  const verdict = (record: JobRecord) => verdictOf(jobStatus(record, inUse, { registry, launcher }, nowMs), {}, nowMs);
  const problems = all.flatMap((record): Sample[] => {
    const found = verdict(record);
    return isProblem(found) ? [[{ job_name: record.job.name, cause: mainCause(found) }, 1]] : [];
  });
  const enabled = all.filter(({ job }) => !job.disabled);
  const byJob = (records: readonly JobRecord[], of: (record: JobRecord) => Sample[1]) =>
    records.map((record): Sample => [{ job_name: record.job.name }, of(record)]);
  return [
    gauge(
      "drover_chronos_job_failed",
      "Whether an enabled job's last run failed, after its retries.",
      byJob(
        all.filter(({ job, activity }) => !job.disabled || activity.isDisabledByFailures),
        (record) => verdict(record).state === "failing",
      ),
    ),
    gauge("drover_chronos_job_problem", "Present while a job is failing or stuck.", problems),
    gauge(
      "drover_chronos_job_overdue_seconds",
      "How long an enabled job's due run has waited to start.",
      byJob(enabled, (record) => Math.max(0, nowMs - waitingSinceMs(record, nowMs)) / 1000),
    ),
    gauge(
      "drover_chronos_job_running",
      "Active runs.",
      byJob(all, ({ activity }) => activity.active.length),
    ),
    counter(
      "drover_chronos_job_successes_total",
      "Successful runs.",
      byJob(all, ({ job }) => Math.max(0, job.successCount)),
    ),
    counter(
      "drover_chronos_job_failures_total",
      "Runs that failed, after their retries.",
      byJob(all, ({ job }) => Math.max(0, job.errorCount)),
    ),
  ];
}

/** A run waits for an offer or a volume once it is queued, and before that for the job's previous run to end. */
function waitingSinceMs({ job, activity: { queued, active, delayed } }: JobRecord, nowMs: number): number {
  if (queued) return queued.queuedAtMs;
  if (active.length === 0) return nowMs;
  const scheduledMs = (isScheduled(job) ? nextRunMs(job, nowMs) : undefined) ?? nowMs;
  const dueMs = Math.min(scheduledMs, ...delayed.map(({ notBeforeMs }) => notBeforeMs));
  // A posted schedule may start years ago.
  return Math.max(dueMs, ...active.map(({ launchedAtMs }) => launchedAtMs));
}
