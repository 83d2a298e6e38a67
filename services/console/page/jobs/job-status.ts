import type { JobRow } from "../../live/rows";
import { type Status, verdictTones } from "../../live/task-states";

/** The result and time of a job's last run; undefined if it has never run. */
export function lastRun({ lastSuccess, lastFailure }: JobRow): { hasFailed: boolean; time: string } | undefined {
  if (lastFailure && (!lastSuccess || lastFailure > lastSuccess)) return { hasFailed: true, time: lastFailure };
  return lastSuccess ? { hasFailed: false, time: lastSuccess } : undefined;
}

/** What a job is doing, or else its verdict if it needs attention. */
export function jobStatus({ state, isDisabled, verdict, trouble }: JobRow): Status {
  const tone = verdictTones[verdict];
  if (trouble) return { label: state === "idle" ? verdict : `${verdict}, ${state}`, tone };
  if (state === "idle") return { label: isDisabled ? "disabled" : "idle", tone: "neutral" };
  if (verdict === "starting") return { label: state === "queued" ? state : verdict, tone };
  return { label: isDisabled ? `disabled, ${state}` : state, tone };
}
