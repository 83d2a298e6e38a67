import type { HealthCheck } from "@drover/lib/marathon/types";

/** The state of one health check for one task. Times are ISO 8601. */
export interface Health {
  consecutiveFailures: number;
  firstSuccess?: string;
  lastSuccess?: string;
  lastFailure?: string;
  lastFailureCause?: string;
  alive: boolean;
}

export type CheckResult = { isHealthy: true } | { isHealthy: false; cause: string };

type Limits = Pick<HealthCheck, "gracePeriodSeconds" | "maxConsecutiveFailures">;

/**
 * Applies a check result. Failures are ignored during the grace period, unless the task has already been healthy.
 * @returns undefined until the first result that counts
 */
export function withResult(
  health: Health | undefined,
  result: CheckResult,
  limits: Limits,
  startedAt: string,
  now: string,
): Health | undefined {
  if (result.isHealthy) {
    return {
      ...health,
      consecutiveFailures: 0,
      alive: true,
      firstSuccess: health?.firstSuccess ?? now,
      lastSuccess: now,
    };
  }
  const graceEnds = Date.parse(startedAt) + limits.gracePeriodSeconds * 1000;
  if (health?.firstSuccess === undefined && Date.parse(now) < graceEnds) return health;
  return {
    ...health,
    consecutiveFailures: (health?.consecutiveFailures ?? 0) + 1,
    alive: false,
    lastFailure: now,
    lastFailureCause: result.cause,
  };
}

/** Whether the task has failed often enough to be replaced. */
export function exceedsFailureLimit(health: Health, { maxConsecutiveFailures }: Limits): boolean {
  return maxConsecutiveFailures > 0 && health.consecutiveFailures > maxConsecutiveFailures;
}

/** Combines a task's checks. Undefined while one has no result and none has failed. */
export function overallHealth(all: readonly (Health | undefined)[]): boolean | undefined {
  if (all.some((health) => health?.alive === false)) return false;
  return all.length > 0 && all.every((health) => health?.alive) ? true : undefined;
}

/** Clamps a delay to at least a second, to avoid busy polling. Node fires timers above 2^31 - 1 ms immediately. */
export function timerMs(seconds: number): number {
  return Math.min(Math.max(seconds * 1000, 1_000), 2 ** 31 - 1);
}
