import type { JobRecord, RunReport } from "@drover/lib/chronos/model/run";
import { DateTime } from "luxon";
import type { Statistics } from "../leader/statistics";

/** `GET job/stat/{name}` */
export function jobStatistics({ job, activity }: JobRecord, statistics: Statistics) {
  return {
    histogram: histogramView(statistics, job.name),
    taskStatHistory: activity.history
      .filter(({ agentId }) => agentId !== "")
      .map((report) => reportView(job.name, report)),
  };
}

/** `GET stats/{percentile}`: seconds per job, slowest first. Empty for an unknown percentile. */
export function allStatistics(names: readonly string[], statistics: Statistics, key: string) {
  return names
    .flatMap((name) => {
      const value = Object.entries(histogramView(statistics, name)).find(([each]) => each === key)?.[1];
      return value === undefined ? [] : [{ jobNameLabel: name, time: value / 1000 }];
    })
    .sort((a, b) => b.time - a.time);
}

function histogramView(statistics: Statistics, name: string): Record<string, number> {
  const { count, p50, p75, p95, p98, p99 } = statistics.histogram(name);
  return {
    "75thPercentile": p75,
    "95thPercentile": p95,
    "98thPercentile": p98,
    "99thPercentile": p99,
    median: p50,
    // Upstream prints the median here as well.
    mean: p50,
    count,
  };
}

function reportView(jobName: string, report: RunReport) {
  const { taskId, agentId, startedAtMs, endedAtMs, status, message, elementsProcessed } = report;
  const isTimed = startedAtMs !== undefined && endedAtMs !== undefined;
  return {
    taskId,
    jobName,
    slaveId: agentId,
    startTime: time(startedAtMs),
    endTime: time(endedAtMs),
    ...(isTimed ? { duration: duration(endedAtMs - startedAtMs) } : {}),
    status,
    ...(message === undefined ? {} : { message }),
    ...(elementsProcessed === undefined ? {} : { numElementsProcessed: elementsProcessed }),
  };
}

function time(ms: number | undefined): string {
  return ms === undefined ? "N/A" : DateTime.fromMillis(ms, { zone: "utc" }).toFormat("MM/dd/yy HH:mm:ss");
}

/** `1h2m3s`, omitting zero hours and minutes. */
function duration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60];
  return `${hours > 0 ? `${hours}h` : ""}${minutes > 0 ? `${minutes}m` : ""}${seconds % 60}s`;
}
