import { describeVerdict, isProblem, verdictOf } from "../verdict/verdict";
import { upOf } from "./services";
import type { App, QueueEntry } from "./types";

export { healthEmbeds } from "./read-services";
export { isUp } from "./services";

/** "1 of 2 healthy", or "1 of 2 running" without a health check. */
export function stateOf(app: App): string {
  return `${upOf(app)} of ${app.instances} ${app.healthChecks.length > 0 ? "healthy" : "running"}`;
}

/** Why an app, or the new version of it, is unhealthy. Undefined if it is healthy or starting normally. */
export function whyUnhealthy(
  app: App,
  queue: readonly QueueEntry[],
  machineName?: (address: string) => string,
): { text: string; since?: string; restarts?: number } | undefined {
  const verdict = verdictOf(app, { queue, machineName });
  const { since, restarts } = verdict;
  return isProblem(verdict) ? { text: describeVerdict(verdict), since, restarts } : undefined;
}
