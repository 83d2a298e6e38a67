import type { RejectReason } from "./reject-reasons";
import type { App, QueueEntry } from "./types";

/** What an offer lacked; completes "no slave …". */
const lacking: Record<RejectReason, (app: App) => string> = {
  UnfulfilledRole: ({ role }) => `offers anything to the role ${role}`,
  UnfulfilledConstraint: ({ constraints }) =>
    `meets its constraints (${constraints.map((constraint) => constraint.join(" ")).join(", ")})`,
  NoCorrespondingReservationFound: () => "has its reserved volume",
  AgentMaintenance: () => "is free of planned maintenance",
  InsufficientCpus: ({ cpus }) => `has ${cpus} cpus free`,
  InsufficientMemory: ({ mem }) => `has ${mem} MB of memory free`,
  InsufficientDisk: ({ disk }) => `has ${disk} MB of disk free`,
  InsufficientGpus: ({ gpus }) => `has ${gpus} gpus free`,
  InsufficientPorts: () => "has its ports free",
  DeclinedScarceResources: () => "is without gpus, which are kept for those that ask for them",
};

/** Instances that do their work: healthy ones, or running ones where nothing checks their health. */
export function upOf({ healthChecks, tasksHealthy, tasksRunning }: App): number {
  return healthChecks.length > 0 ? tasksHealthy : tasksRunning;
}

/** Why offers were not taken; of all since it waits, where the last round had none. */
function refusals(entry: QueueEntry | undefined): RejectReason[] {
  const { rejectSummaryLastOffers = [], rejectSummaryLaunchAttempt = [] } = entry?.processedOffersSummary ?? {};
  const [last, all] = [rejectSummaryLastOffers, rejectSummaryLaunchAttempt].map((summary) =>
    summary.filter(({ declined }) => declined > 0).map(({ reason }) => reason),
  );
  return last?.length ? last : (all ?? []);
}

/** Whether something is in the way of the missing instances, so that they are not simply on their way. */
export function isHeldUp(app: App, entry: QueueEntry | undefined): boolean {
  const isPutOff = entry !== undefined && !entry.delay.overdue;
  const isVolumeTaken = (entry?.processedOffersSummary.waitingForVolume?.appId ?? app.id) !== app.id;
  return (
    refusals(entry).length > 0 || isPutOff || isVolumeTaken || app.tasksUnhealthy > 0 || app.deployments.length === 0
  );
}

/** Why an app has not all of its instances yet, in words; empty where nothing is in the way. */
export function whyWaiting(app: App, entry: QueueEntry | undefined): string[] {
  const { healthChecks, tasksRunning, tasksHealthy, tasksUnhealthy, lastTaskFailure, versionInfo, version } = app;
  const refused = refusals(entry);
  const unchecked = healthChecks.length > 0 ? tasksRunning - tasksHealthy - tasksUnhealthy : 0;
  const holder = entry?.processedOffersSummary.waitingForVolume;
  const isUntried = !holder && entry?.delay.overdue && entry.processedOffersSummary.processedOffersCount === 0;
  const definedAt = versionInfo?.lastConfigChangeAt ?? version;
  return [
    ...(holder
      ? [`waiting for task ${holder.taskId} of ${holder.appId} to release the block volume ${holder.volume}`]
      : []),
    ...(refused.length > 0 ? [`no slave ${refused.map((reason) => lacking[reason](app)).join(", or ")}`] : []),
    ...(isUntried ? ["no slave has offered anything yet"] : []),
    ...(entry && !entry.delay.overdue ? [`the next try is in ${entry.delay.timeLeftSeconds} s`] : []),
    ...(tasksUnhealthy > 0 ? [`${tasksUnhealthy} of its tasks fail their health check`] : []),
    ...(unchecked > 0 ? [`${unchecked} of its tasks are not known to be healthy yet`] : []),
    ...(lastTaskFailure && lastTaskFailure.version >= definedAt
      ? [`a task failed on ${lastTaskFailure.host}: ${lastTaskFailure.message || lastTaskFailure.state}`]
      : []),
  ];
}
