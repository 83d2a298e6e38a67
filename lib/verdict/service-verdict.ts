import type { Pod } from "../marathon/pod-types";
import type { RejectReason } from "../marathon/reject-reasons";
import { currentFailure, currentHistory, imagesOf, isOutdated, isUp, type Service, upOf } from "../marathon/services";
import type { AppDefinition, Deployment, DeploymentAction, FailureHistory, QueueEntry, Task } from "../marathon/types";
import { causeOfExit, type Reason, shortMessage, type Verdict, verdictFrom, wait } from "./reasons";

/** An entry of the master's `GET /roles`. */
export interface MesosRole {
  name: string;
  quota?: { limit?: Record<string, number>; consumed?: Record<string, number> };
}

/** The state of the cluster around an app or a pod. Without a part, the reasons that need it are not named. */
export interface VerdictContext {
  queue?: readonly QueueEntry[];
  deployments?: readonly Deployment[];
  /** The result of `readRoutes`. */
  routes?(service: Service): { errors: string[]; pending?: string };
  roles?: readonly MesosRole[];
  /** The name of the machine with an address. */
  machineName?(address: string): string;
}

type Found = Reason | false | undefined;

/** The verdict is about the definition that is deployed, and ignores a canary. */
export function serviceVerdict(whole: Service, context: VerdictContext, nowMs: number): Verdict {
  const service = { ...whole, tasks: whole.tasks?.filter(({ canary }) => !canary) };
  const { instances, healthChecks } = service;
  const counts = `${upOf(service)} of ${instances} ${healthChecks.length > 0 ? "healthy" : "running"}`;
  const isDeploying = isRollingOut(service);
  if (instances === 0 && !isDeploying) return verdictFrom(counts, [], "stopped");
  const routes = context.routes?.(service);
  const rejected = (routes && !routes.pending && instances > 0 ? routes.errors : []).map(
    (error): Reason => ({
      cause: "route",
      state: "failing",
      text: `its route is rejected: ${error.replace(/^not served: /, "")}`,
      since: service.versionInfo?.lastConfigChangeAt ?? service.version,
    }),
  );
  const lasting = [...finishedContainers(service), outdatedInstances(service), ...rejected];
  const history = currentHistory(service, nowMs);
  const isLooping = instances > 0 && isCrashLooping(service, history, nowMs);
  const isServing = isUp(service) && unreadyTasks(service).length === 0;
  if (isServing && !isDeploying && !isLooping) {
    const summary = lasting.some((each) => each && each.cause !== "route")
      ? `${service.tasksRunning} of ${instances} running`
      : counts;
    return verdictFrom(summary, lasting, "healthy");
  }

  const entry = context.queue?.find(
    ({ app, pod }) => (app ?? pod)?.id === service.id && !(app && app.version === service.canary?.version),
  );
  const deployment = context.deployments?.find(({ id }) => id === service.deployments[0]?.id);
  const failures = failureReasons(service, entry, { isDeploying, isLooping }, context, nowMs);
  const waits = [
    deployment && dependencyWait(service, deployment, nowMs),
    ...(entry ? offerWaits(service, entry, context, failures.length > 0, nowMs) : []),
    ...taskWaits(service, context, nowMs),
  ];
  const reasons = [...waits, ...failures];
  if (isDeploying && !reasons.some(Boolean)) reasons.push(stopWait(service, nowMs));
  const summary = isUp(service) ? summaryWhileUp(service, counts, isLooping && !isDeploying) : counts;
  // Outside a deployment, a missing instance was lost.
  const least = isDeploying || isUp(service) ? "starting" : "waiting";
  const verdict = verdictFrom(summary, [...reasons, ...lasting], least);
  return history && failures.length > 0 ? { ...verdict, restarts: history.count } : verdict;
}

/** A pod keeps running when a container exits with 0. That is meant for set-up tasks, which serve nothing. */
function finishedContainers({ pod }: Service): Reason[] {
  if (!pod) return [];
  const running = pod.instances.filter(({ status }) => status === "STABLE" || status === "DEGRADED");
  const statuses = running.flatMap(({ containers }) => containers).filter(({ status }) => status === "TASK_FINISHED");
  return (pod.spec as Pod).containers.flatMap(({ name, healthCheck, endpoints = [] }) => {
    const since = statuses.find((each) => each.name === name)?.statusSince;
    if (since === undefined || (!healthCheck && endpoints.length === 0)) return [];
    return { cause: "crash", state: "failing", text: `container ${name} has exited, and is not restarted`, since };
  });
}

/** Only a deployment replaces instances, so those that a cancelled one left behind stay. */
function outdatedInstances({ id, tasksOutdated, deployments, versionInfo }: Service): Found {
  if (!tasksOutdated || deployments.length > 0) return false;
  const text = `${tasksOutdated} of its instances still run an earlier version. To update them, run: drover restart ${id.slice(1)}`;
  return { cause: "outdated", state: "waiting", text, since: versionInfo?.lastConfigChangeAt };
}

/** Enough instances run, and yet the service does not work as defined. */
function summaryWhileUp(service: Service, counts: string, isLooping: boolean): string {
  if (isLooping) return "crash loop";
  if (service.tasks?.some((task) => isOutdated(service, task)) ?? true) return "the new version waits";
  const unready = unreadyTasks(service).length;
  return unready > 0 ? `${service.tasksRunning - unready} of ${service.instances} ready` : counts;
}

/** Whether a deployment has work left on this service. It may go on with other services afterwards. */
function isRollingOut(service: Service): boolean {
  const { deployments, tasks, instances } = service;
  if (deployments.length === 0) return false;
  if (!tasks || tasks.length !== instances || !isUp(service)) return true;
  return tasks.some((task) => isOutdated(service, task)) || unreadyTasks(service).length > 0;
}

/** A task that a running deployment has started is not ready before its first result. */
function unreadyTasks(service: Service): Task[] {
  const { readinessChecks, readinessCheckResults = [], deployments, tasks = [], version } = service;
  if (readinessChecks.length === 0) return [];
  const results = new Map(readinessCheckResults.map(({ taskId, ready }) => [taskId, ready]));
  const isReady = ({ id, stagedAt, ready }: Task): boolean =>
    ready ?? results.get(id) ?? (deployments.length === 0 || stagedAt < version);
  return tasks.filter((task) => task.state === "TASK_RUNNING" && !isReady(task));
}

/** A crashing service seems healthy between two crashes. It counts as looping until a crash is overdue. */
function isCrashLooping(service: Service, history: FailureHistory | undefined, nowMs: number): boolean {
  // A health check that the failed task never passed shows that its successor is different.
  if (!history || (service.healthChecks.length > 0 && !history.wasHealthy)) return false;
  const [last = 0, previous = 0] = history.recent.map(({ timestamp }) => Date.parse(timestamp));
  return history.count >= 3 * service.instances && nowMs - last < Math.max(10_000, 2 * (last - previous));
}

/** An older failure does not explain why an instance is missing. */
const recentFailureMs = 15 * 60_000;

function failureReasons(
  service: Service,
  entry: QueueEntry | undefined,
  { isDeploying, isLooping }: { isDeploying: boolean; isLooping: boolean },
  { machineName = (address) => address }: VerdictContext,
  nowMs: number,
): Reason[] {
  const [failure, history] = [currentFailure(service, nowMs), currentHistory(service, nowMs)];
  const isBackingOff = entry !== undefined && !entry.delay.overdue;
  // An earlier release does not report a pod's failures.
  const text = `${failure ? "" : "a task has exited, and "}the next try is in ${entry?.delay.timeLeftSeconds} s`;
  const since = failure?.timestamp ?? entry?.since;
  const backoff: Reason[] = isBackingOff ? [{ cause: "backoff", state: "waiting", text, since }] : [];
  if (!failure) return backoff;
  const isRecent = history !== undefined || nowMs - Date.parse(failure.timestamp) < recentFailureMs;
  if (!isLooping && !isBackingOff && !(isDeploying ? failure.version === service.version : isRecent)) return [];
  const message = failure.message || failure.state;
  const restarts = history && history.count > 1 ? `${history.count} restarts, ` : "";
  const exit: Reason = {
    cause: causeOfExit(message),
    state: "failing",
    text: `${restarts}a task failed on ${machineName(failure.host)}: ${shortMessage(message)}`,
    since: history?.since ?? failure.timestamp,
    isExit: true,
  };
  return [...backoff, exit];
}

/** A deployment reaches a service only after the steps of its dependencies. */
function dependencyWait(
  { id }: Service,
  { currentActions, steps, currentStep, version }: Deployment,
  nowMs: number,
): Found {
  const idsIn = (actions: readonly DeploymentAction[]): string[] => actions.flatMap(({ app, pod }) => app ?? pod ?? []);
  const current = idsIn(currentActions);
  if (current.includes(id) || !steps.slice(currentStep).some(({ actions }) => idsIn(actions).includes(id)))
    return false;
  const names = current.slice(0, 3).map((each) => each.slice(1));
  const more = current.length > names.length ? ` and ${current.length - names.length} more` : "";
  const verb = currentActions.every(({ action }) => action.startsWith("Stop")) ? "stop" : "be up";
  return wait("dependency", `waiting for ${names.join(", ")}${more} to ${verb}`, version, nowMs);
}

/** What an offer lacked; completes "no slave …". */
const lacking: Record<RejectReason, (app: AppDefinition) => string> = {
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

export function noSlaveFits(app: AppDefinition, declined: readonly RejectReason[]): string {
  return `no slave ${declined.map((reason) => lacking[reason](app)).join(", or ")}`;
}

/** Mesos makes its first offer within this time. */
const firstOfferMs = 3_000;

/** Why a queued instance has not been launched. */
function offerWaits(
  service: Service,
  { since, delay, processedOffersSummary: offers }: QueueEntry,
  { roles }: VerdictContext,
  hasFailed: boolean,
  nowMs: number,
): Found[] {
  const holder = offers.waitingForVolume;
  if (holder) {
    const text = `waiting for task ${holder.taskId} of ${holder.appId} to release the block volume ${holder.volume}`;
    // Every rollout of an app with a block volume waits for its own previous task.
    return [
      holder.appId === service.id
        ? wait("volume", text, since, nowMs)
        : { cause: "volume", state: "waiting", text, since },
    ];
  }
  const quota = exceededQuota(service, roles);
  // Mesos trims its offers to the quota, so they would seem to come from full slaves.
  if (quota) return [{ cause: "quota", state: "waiting", text: quota, since }];
  const [last = [], all = []] = [offers.rejectSummaryLastOffers, offers.rejectSummaryLaunchAttempt].map(
    (summary = []) => summary.filter(({ declined }) => declined > 0).map(({ reason }) => reason),
  );
  const declined = last.length > 0 ? last : all;
  if (declined.length > 0) {
    const text = noSlaveFits(service, declined);
    const cause = declined.includes("NoCorrespondingReservationFound") ? "volume" : "resources";
    return [{ cause, state: "waiting", text, since }];
  }
  // Each restart queues the service again, so a crashing one is briefly without offers even on healthy slaves.
  const isOfferDue = !hasFailed && delay.overdue && nowMs - Date.parse(since) >= firstOfferMs;
  const hasNoOffers = isOfferDue && offers.processedOffersCount === 0;
  return [hasNoOffers && wait("resources", "no slave has offered anything yet", since, nowMs)];
}

const quotaUnits = { cpus: "cpus", mem: "MB of memory", disk: "MB of disk", gpus: "gpus" } as const;

function exceededQuota(service: Service, roles: readonly MesosRole[] = []): string | undefined {
  const { limit = {}, consumed = {} } = roles.find(({ name }) => name === service.role)?.quota ?? {};
  for (const name of ["cpus", "mem", "disk", "gpus"] as const) {
    const [most, used, needed] = [limit[name], consumed[name] ?? 0, service[name]];
    // Mesos counts in thousandths.
    if (most === undefined || needed === 0 || used + needed < most + 0.0005) continue;
    return `the role ${service.role} uses ${used} of its quota of ${most} ${quotaUnits[name]}, and an instance needs ${needed}`;
  }
  return undefined;
}

/** Why launched tasks do not serve. */
function taskWaits(service: Service, { machineName = (address) => address }: VerdictContext, nowMs: number): Found[] {
  const {
    healthChecks,
    readinessChecks,
    tasksRunning,
    tasksHealthy,
    tasksUnhealthy,
    tasksStaged,
    tasks = [],
  } = service;
  const inState = (...states: string[]): Task[] => tasks.filter(({ state }) => states.includes(state));
  const oldest = (some: readonly Task[]): string | undefined =>
    some.map((each) => each.startedAt ?? each.stagedAt).sort()[0];
  const slaves = (some: readonly Task[]): string => {
    const names = [...new Set(some.map(({ host }) => machineName(host)))];
    return names.length > 3 ? `${names.length} slaves` : names.join(", ") || "a slave";
  };
  const [staging, starting, unreachable, unready] = [
    inState("TASK_STAGING"),
    inState("TASK_STARTING"),
    inState("TASK_UNREACHABLE"),
    unreadyTasks(service),
  ];
  const unchecked = healthChecks.length > 0 ? tasksRunning - tasksHealthy - tasksUnhealthy : 0;
  const awaitingCheck = inState("TASK_RUNNING").filter(
    ({ healthCheckResults = [] }) => healthCheckResults.length < healthChecks.length,
  );
  const failed = tasks.flatMap((task) => task.healthCheckResults ?? []).find(({ alive }) => !alive);
  const notReady = service.readinessCheckResults?.find(({ ready }) => !ready)?.lastFailureCause;
  const because = (cause: string | undefined): string => (cause ? ` (${shortMessage(cause)})` : "");
  const [check] = readinessChecks;
  return [
    unreachable.length > 0 && {
      cause: "unreachable",
      state: "waiting",
      text: `${slaves(unreachable)} cannot be reached`,
      since: unreachable.flatMap(({ unreachableSince }) => unreachableSince ?? []).sort()[0],
    },
    tasksStaged > starting.length && launchWait(service, slaves(staging), oldest(staging), nowMs),
    starting.length > 0 && startWait(service, slaves(starting), oldest(starting), nowMs),
    tasksUnhealthy > 0 && {
      cause: "health-check",
      state: "failing",
      text: `${tasksUnhealthy} of its tasks fail their health check${because(failed?.lastFailureCause)}`,
      ...(failed?.lastSuccess && { since: failed.lastSuccess }),
    },
    unchecked > 0 &&
      wait("health-check", `${unchecked} awaiting the first successful health check`, oldest(awaitingCheck), nowMs),
    check !== undefined &&
      unready.length > 0 &&
      wait(
        "readiness",
        `${unready.length} awaiting the readiness check of ${check.path}${because(notReady)}`,
        oldest(unready),
        nowMs,
      ),
  ];
}

function attachSteps({ container }: Service): string[] {
  const volumes = (container?.volumes ?? []).flatMap((volume) => ("external" in volume ? volume.external.name : []));
  return volumes.length > 0 ? [`attach the volume ${volumes.join(", ")}`] : [];
}

/** Mesos does not report which step a staging task has reached, or whether its slave has the image. */
function launchWait(service: Service, slaves: string, since: string | undefined, nowMs: number): Reason {
  const images = imagesOf(service);
  const steps = [
    ...(service.fetch.length > 0 ? ["fetch its files"] : []),
    ...(images.length > 0 ? [`pull the image ${images.join(", ")}`] : []),
    ...attachSteps(service),
  ];
  const text = `waiting for ${slaves} to start the task${steps.length > 0 ? `, which may have to ${steps.join(" and ")}` : ""}`;
  return wait(images.length > 0 ? "image-pull" : "rollout", text, since, nowMs);
}

/** An app's task is starting once its slave has the image and the files. A pod pulls later, and counts as staging until it runs. */
function startWait(service: Service, slaves: string, since: string | undefined, nowMs: number): Reason {
  const steps = [...attachSteps(service), `start the ${imagesOf(service).length > 0 ? "container" : "task"}`];
  return wait("rollout", `waiting for ${slaves} to ${steps.join(" and ")}`, since, nowMs);
}

function stopWait({ tasks = [], version, taskKillGracePeriodSeconds = 0 }: Service, nowMs: number): Found {
  const stopping = tasks.filter(({ state }) => state === "TASK_KILLING");
  // Old tasks are stopped when their successors start, and may use their whole grace period.
  const since = [version, ...tasks.flatMap(({ startedAt }) => startedAt ?? [])].sort().at(-1);
  const text = `waiting for ${stopping.length} of its tasks to stop`;
  return stopping.length > 0 && wait("rollout", text, since, nowMs - taskKillGracePeriodSeconds * 1000);
}
