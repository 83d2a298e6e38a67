import type { FailureHistory, TaskFailure } from "@drover/lib/marathon/types";

/** `lastTaskFailure` as it is stored. Earlier releases stored no history. */
export type StoredFailure = TaskFailure & { history?: FailureHistory };

const keptTasks = 5;

/** A run of failures ends when none follows for this long, in addition to the app's longest backoff. */
const quietMs = 15 * 60_000;

/** Adds a task's exit to the current run of failures, or starts a new run. Outdated tasks do not count. */
export function withFailure(
  history: FailureHistory | undefined,
  failure: FailureHistory["recent"][number],
  configVersion: string,
  maxLaunchDelaySeconds: number,
  wasHealthy = false,
): FailureHistory {
  if (history && configVersion < history.configVersion) return history;
  const current =
    history?.configVersion === configVersion && failure.timestamp < history.expiresAt ? history : undefined;
  const longestBackoffMs = Math.min(maxLaunchDelaySeconds, 86_400) * 1000;
  return {
    configVersion,
    count: (current?.count ?? 0) + 1,
    since: current?.since ?? failure.timestamp,
    expiresAt: new Date(Date.parse(failure.timestamp) + longestBackoffMs + quietMs).toISOString(),
    recent: [failure, ...(current?.recent ?? [])].slice(0, keptTasks),
    ...(wasHealthy && { wasHealthy }),
  };
}
