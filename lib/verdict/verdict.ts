import type { JobStatus, RunStatus } from "../chronos/job-status";
import { formatDuration } from "../duration";
import type { Service } from "../marathon/services";
import { jobVerdict, runVerdict } from "./job-verdict";
import type { Cause, Verdict } from "./reasons";
import { serviceVerdict, type VerdictContext } from "./service-verdict";

export type { Cause, Reason, Verdict, VerdictState } from "./reasons";
export type { MesosRole, VerdictContext } from "./service-verdict";

/** Whether a workload works, and why not. Every command, the console and the metrics behind the alerts call this. */
export function verdictOf(
  workload: Service | JobStatus | RunStatus,
  context: VerdictContext = {},
  nowMs = Date.now(),
): Verdict {
  if ("attempt" in workload) return runVerdict(workload, nowMs);
  if ("current" in workload) return jobVerdict(workload, nowMs);
  return serviceVerdict(workload, context, nowMs);
}

/** Whether the workload needs attention. One that is merely starting does not, but it does not work yet either. */
export function isProblem({ state }: Verdict): boolean {
  return state === "waiting" || state === "failing";
}

/** Whether the workload is in the state that its definition requests. */
export function isSettled({ state }: Verdict): boolean {
  return state === "healthy" || state === "stopped";
}

/** The cause of the reason that decided the state. A lost instance that is being replaced may have none. */
export function mainCause({ state, reasons }: Verdict): Cause | "unknown" {
  return (reasons.find((reason) => reason.state === state) ?? reasons[0])?.cause ?? "unknown";
}

/** One line. @param nowMs adds the duration of each reason */
export function describeVerdict({ summary, reasons }: Verdict, nowMs?: number): string {
  const texts = reasons.map(({ text, since }) =>
    since === undefined || nowMs === undefined ? text : `${text}, for ${formatDuration(nowMs - Date.parse(since))}`,
  );
  return texts.length > 0 ? `${summary}: ${texts.join(", ")}` : summary;
}
