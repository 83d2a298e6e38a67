import type { AppEmbed } from "./client";
import type { App, QueueEntry } from "./types";
import { currentHistory, isBlocked, type MachineName, upOf, whyWaiting } from "./why-waiting";

/** What {@link whyUnhealthy} needs. With `apps.tasks` as well, it also says why a running task fails its health check. */
export const healthEmbeds: readonly AppEmbed[] = [
  "apps.counts",
  "apps.deployments",
  "apps.lastTaskFailure",
  "apps.failureHistory",
];

/** Why an app is unhealthy. */
export interface AppProblem {
  /** One line. */
  text: string;
  /** The first of the current run of failures, or else when the app was queued. ISO 8601. */
  since?: string;
  /** The number of tasks that have exited since then. */
  restarts?: number;
}

/** "1 of 2 healthy", or "1 of 2 running" without a health check. */
export function stateOf(app: App): string {
  return `${upOf(app)} of ${app.instances} ${app.healthChecks.length > 0 ? "healthy" : "running"}`;
}

/** Whether every instance is running, and none fails its health checks. */
export function isUp(app: App): boolean {
  return upOf(app) >= app.instances && app.tasksUnhealthy === 0;
}

/** Without a health check, a crashing app seems healthy between two crashes. It counts as looping until a crash is overdue. */
function isCrashLooping(app: App, nowMs: number): boolean {
  const history = currentHistory(app, nowMs);
  if (!history || app.healthChecks.length > 0 || app.instances === 0 || history.count < 3 * app.instances) return false;
  const [last = 0, previous = 0] = history.recent.map(({ timestamp }) => Date.parse(timestamp));
  return nowMs - last < Math.max(10_000, 2 * (last - previous));
}

/** Why an app, or the new version of it, is unhealthy. Undefined if it is healthy or starting normally. */
export function whyUnhealthy(
  app: App,
  queue: readonly QueueEntry[],
  machineName?: MachineName,
): AppProblem | undefined {
  const isDeploying = app.deployments.length > 0;
  const isLooping = isCrashLooping(app, Date.now());
  if (isUp(app) && !isDeploying && !isLooping) return undefined;
  const entry = queue.find((each) => each.app?.id === app.id);
  const history = currentHistory(app);
  const hasFailed = isDeploying && (history?.recent[0] ?? app.lastTaskFailure)?.version === app.version;
  if (!hasFailed && !isBlocked(app, entry)) return undefined;
  const state = !isUp(app) ? stateOf(app) : isDeploying ? "the new version waits" : "crash loop";
  const reasons = whyWaiting(app, entry, machineName).join(", ");
  const since = history?.since ?? entry?.since;
  return {
    text: reasons ? `${state}: ${reasons}` : state,
    ...(since && { since }),
    ...(history && { restarts: history.count }),
  };
}
