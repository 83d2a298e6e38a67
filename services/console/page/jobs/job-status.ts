import type { JobRow } from "../../live/rows";
import type { Status } from "../../live/task-states";

/** The result and time of a job's last run; undefined if it has never run. */
export function lastRun({ lastSuccess, lastFailure }: JobRow): { hasFailed: boolean; time: string } | undefined {
  if (lastFailure && (!lastSuccess || lastFailure > lastSuccess)) return { hasFailed: true, time: lastFailure };
  return lastSuccess ? { hasFailed: false, time: lastSuccess } : undefined;
}

export function jobStatus({ state, isDisabled }: JobRow): Status {
  if (state === "idle") return { label: isDisabled ? "disabled" : "idle", tone: "neutral" };
  return { label: state, tone: state === "queued" ? "warn" : "good" };
}
