import type { App, MarathonEvent } from "@drover/lib/marathon/types";

/** The longest time that a new task waits for its route. */
export const BATCH_MS = 1_000;

/**
 * Turns Marathon's events into requests to reread apps. Rereading an app for each task that starts would cost every proxy
 * quadratic time, so those events are batched. Any other event takes the batch along, so that no server is removed
 * before its replacement is added.
 */
export class EventBatcher {
  private readonly batch = new Set<string>();
  private timer: NodeJS.Timeout | undefined;

  /** @param reread gets undefined for all apps */
  constructor(
    private readonly isScalingUp: (id: string) => boolean,
    private readonly reread: (ids: readonly string[] | undefined) => void,
  ) {}

  handle(event: MarathonEvent): void {
    const { taskStatus, appId } = event;
    // A task has no route until it runs.
    if (taskStatus === "TASK_STARTING") return;
    if (taskStatus === "TASK_RUNNING" && typeof appId === "string" && this.isScalingUp(appId)) {
      this.batch.add(appId);
      this.timer ??= setTimeout(() => this.flush([]), BATCH_MS);
    } else this.flush(appsOf(event));
  }

  stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.batch.clear();
  }

  private flush(changed: readonly string[] | undefined): void {
    const ids = changed && [...new Set([...this.batch, ...changed])];
    this.stop();
    this.reread(ids);
  }
}

/** The ids of the apps and pods that an event affects; undefined if it could affect any. */
function appsOf(event: MarathonEvent): string[] | undefined {
  const { appId, appDefinition, plan } = event;
  if (typeof appId === "string") return [appId];
  const posted = (appDefinition as Partial<App> | undefined)?.id;
  if (posted !== undefined) return [posted];
  const steps = (plan as { steps?: { actions?: { app?: string; pod?: string }[] }[] } | undefined)?.steps;
  return steps?.flatMap(({ actions = [] }) => actions.flatMap(({ app, pod }) => app ?? pod ?? []));
}
