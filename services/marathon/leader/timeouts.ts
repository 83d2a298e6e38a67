import type { Instance } from "@drover/lib/marathon/model/instance";
import type { UnreachableStrategy } from "@drover/lib/marathon/types";

/** Whether an unreachable task is due to be replaced. */
export function isInactive(instance: Instance, strategy: UnreachableStrategy | undefined, nowMs: number): boolean {
  return unreachableSeconds(instance, nowMs) >= limit(strategy, "inactiveAfterSeconds");
}

/** Whether an unreachable task is due to be expunged. It is killed if it returns after that. */
export function isDueForExpunge(instance: Instance, strategy: UnreachableStrategy | undefined, nowMs: number): boolean {
  return unreachableSeconds(instance, nowMs) >= limit(strategy, "expungeAfterSeconds");
}

function unreachableSeconds({ unreachableSince }: Instance, nowMs: number): number {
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
  /** `--task_launch_timeout`: the time allowed to reach TASK_RUNNING. */
  launchMs: number;
  /** `--task_launch_confirm_timeout`: the time allowed for the first status update. */
  confirmMs: number;
}

/** `lost`: Mesos never confirmed the task. `late`: it was confirmed, but is not running yet. */
export function overdue(instance: Instance, limits: LaunchLimits, nowMs: number): "lost" | "late" | undefined {
  const isStaging = instance.state === "TASK_STAGING" || instance.state === "TASK_STARTING";
  if (!isStaging || instance.goal === "stop") return undefined;
  const waitedMs = nowMs - Date.parse(instance.stagedAt);
  if (!instance.isConfirmed && waitedMs >= limits.confirmMs) return "lost";
  return waitedMs >= limits.launchMs ? "late" : undefined;
}
