import type { Instance } from "@drover/lib/marathon/model/instance";
import type { UnreachableStrategy } from "@drover/lib/marathon/types";

/** True when a task on a lost agent is no longer waited for: another takes its place. */
export function isGivenUp(instance: Instance, strategy: UnreachableStrategy | undefined, nowMs: number): boolean {
  return awaySeconds(instance, nowMs) >= limit(strategy, "inactiveAfterSeconds");
}

/** True when a task on a lost agent is to be forgotten; should it come back, it is killed. */
export function isToBeForgotten(instance: Instance, strategy: UnreachableStrategy | undefined, nowMs: number): boolean {
  return awaySeconds(instance, nowMs) >= limit(strategy, "expungeAfterSeconds");
}

function awaySeconds({ unreachableSince }: Instance, nowMs: number): number {
  return unreachableSince === undefined ? -1 : (nowMs - Date.parse(unreachableSince)) / 1000;
}

function limit(
  strategy: UnreachableStrategy | undefined,
  which: "inactiveAfterSeconds" | "expungeAfterSeconds",
): number {
  if (strategy === undefined) return 0;
  return strategy === "disabled" ? Number.POSITIVE_INFINITY : strategy[which];
}

export interface LaunchLimits {
  /** Time for a task to run, `--task_launch_timeout`. */
  launchMs: number;
  /** Time for Mesos to tell of a task at all, `--task_launch_confirm_timeout`. */
  confirmMs: number;
}

/** `lost`: Mesos never heard of the task; `late`: it did, but the task does not come to run. */
export function overdue(instance: Instance, limits: LaunchLimits, nowMs: number): "lost" | "late" | undefined {
  const isStaging = instance.state === "TASK_STAGING" || instance.state === "TASK_STARTING";
  if (!isStaging || instance.goal === "stop") return undefined;
  const waitedMs = nowMs - Date.parse(instance.stagedAt);
  if (!instance.isConfirmed && waitedMs >= limits.confirmMs) return "lost";
  return waitedMs >= limits.launchMs ? "late" : undefined;
}
