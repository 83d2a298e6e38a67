import type { RejectReason } from "./reject-reasons";
import type { App, FailureHistory, QueueEntry, TaskFailure } from "./types";

/** Gives the name of the machine with an address. */
export type MachineName = (address: string) => string;

/** What an offer lacked; completes "no slave …". */
const lacking: Record<RejectReason, (app: App) => string> = {
  UnfulfilledRole: ({ role }) => `offers resources to the role ${role}`,
  UnfulfilledConstraint: ({ constraints }) =>
    `meets its constraints (${constraints.map((constraint) => constraint.join(" ")).join(", ")})`,
  NoCorrespondingReservationFound: () => "has its reserved volume",
  AgentMaintenance: () => "is free of planned maintenance",
  InsufficientCpus: ({ cpus }) => `has ${cpus} cpus free`,
  InsufficientMemory: ({ mem }) => `has ${mem} MB of memory free`,
  InsufficientDisk: ({ disk }) => `has ${disk} MB of disk free`,
  InsufficientGpus: ({ gpus }) => `has ${gpus} gpus free`,
  InsufficientPorts: () => "has its ports free",
  DeclinedScarceResources: () => "is without gpus, and those with gpus are reserved for apps that request them",
};

/** The number of healthy instances, or of running ones if the app has no health check. */
export function upOf({ healthChecks, tasksHealthy, tasksRunning }: App): number {
  return healthChecks.length > 0 ? tasksHealthy : tasksRunning;
}

/** Why the last offers were declined; without any, why all offers were declined since the app was queued. */
function declineReasons(entry: QueueEntry | undefined): RejectReason[] {
  const { rejectSummaryLastOffers = [], rejectSummaryLaunchAttempt = [] } = entry?.processedOffersSummary ?? {};
  const [last, all] = [rejectSummaryLastOffers, rejectSummaryLaunchAttempt].map((summary) =>
    summary.filter(({ declined }) => declined > 0).map(({ reason }) => reason),
  );
  return last?.length ? last : (all ?? []);
}

/** Whether the missing instances are blocked, rather than just starting. */
export function isBlocked(app: App, entry: QueueEntry | undefined): boolean {
  const isBackingOff = entry !== undefined && !entry.delay.overdue;
  const isVolumeTaken = (entry?.processedOffersSummary.waitingForVolume?.appId ?? app.id) !== app.id;
  const isDeclining = declineReasons(entry).length > 0;
  return isDeclining || isBackingOff || isVolumeTaken || app.tasksUnhealthy > 0 || app.deployments.length === 0;
}

const configuredAt = ({ versionInfo, version }: App): string => versionInfo?.lastConfigChangeAt ?? version;

/** The app's failure history, unless it belongs to an earlier configuration or has ended. */
export function currentHistory(app: App, nowMs = Date.now()): FailureHistory | undefined {
  const history = app.failureHistory;
  const isCurrent = history && history.configVersion >= configuredAt(app) && Date.parse(history.expiresAt) > nowMs;
  return isCurrent ? history : undefined;
}

/** The last failure of a task with the app's current configuration. */
export function currentFailure(app: App): TaskFailure | undefined {
  const failure = currentHistory(app)?.recent[0] ?? app.lastTaskFailure;
  return failure && failure.version >= configuredAt(app) ? failure : undefined;
}

const maxMessageLength = 200;

/** A failure's message on one short line. Docker's messages are long, and end with the cause. */
export function shortMessage(message: string): string {
  const line = message.replace(/[\s\p{Cc}]+/gu, " ").trim();
  return line.length > maxMessageLength ? `${line.slice(0, 70)} … ${line.slice(73 - maxMessageLength)}` : line;
}

/** Why an app lacks instances. Empty if nothing blocks them. */
export function whyWaiting(app: App, entry?: QueueEntry, machineName: MachineName = (address) => address): string[] {
  const { healthChecks, tasksRunning, tasksHealthy, tasksUnhealthy, tasks = [] } = app;
  const declined = declineReasons(entry);
  const unchecked = healthChecks.length > 0 ? tasksRunning - tasksHealthy - tasksUnhealthy : 0;
  const holder = entry?.processedOffersSummary.waitingForVolume;
  const failure = currentFailure(app);
  const restarts = currentHistory(app)?.count ?? 0;
  // Each restart queues the app again, so a crashing app is briefly without offers even on healthy slaves.
  const hasNoOffers =
    !holder && !failure && entry?.delay.overdue && entry.processedOffersSummary.processedOffersCount === 0;
  const cause = tasks.flatMap((task) => task.healthCheckResults ?? []).find(({ alive }) => !alive)?.lastFailureCause;
  return [
    holder && `waiting for task ${holder.taskId} of ${holder.appId} to release the block volume ${holder.volume}`,
    declined.length > 0 && `no slave ${declined.map((reason) => lacking[reason](app)).join(", or ")}`,
    hasNoOffers && "no slave has offered anything yet",
    restarts > 1 && `${restarts} restarts`,
    entry && !entry.delay.overdue && `the next try is in ${entry.delay.timeLeftSeconds} s`,
    tasksUnhealthy > 0 &&
      `${tasksUnhealthy} of its tasks fail their health check${cause ? ` (${shortMessage(cause)})` : ""}`,
    unchecked > 0 && `${unchecked} awaiting the first successful health check`,
    failure && `a task failed on ${machineName(failure.host)}: ${shortMessage(failure.message || failure.state)}`,
  ].filter((reason) => typeof reason === "string");
}
