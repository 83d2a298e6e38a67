import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { withoutState } from "@drover/lib/definitions/exported";
import type { MarathonAccess } from "@drover/lib/marathon/client";
import { isTransient } from "@drover/lib/marathon/error";
import type { Pod } from "@drover/lib/marathon/pod-types";
import { findServices } from "@drover/lib/marathon/read-services";
import { containersOf, currentFailure, isUp, type Service } from "@drover/lib/marathon/services";
import { lastLines } from "@drover/lib/mesos/logs/task-log";
import { agentSandbox, type TaskLocation, taskDirectory } from "@drover/lib/mesos/sandbox";
import { type ClusterContext, readContext } from "@drover/lib/verdict/context";
import { shortMessage } from "@drover/lib/verdict/reasons";
import { describeVerdict, isSettled, type Verdict, verdictOf } from "@drover/lib/verdict/verdict";

const pollMs = 500;

/** How long the tasks of an app without health checks must run. A task that crashes at startup also runs briefly. */
const stableMs = 2_000;

/** How long the route controller may take to read a version that is up. */
const routesMs = 15_000;

/** How often a wait that does not change is reported again, with its duration. */
const reminderMs = 30_000;

/** The number of log lines in an error. */
const shownLines = 10;

/** The tail of a task's log, formatted for an error. Empty if there is no log. */
export async function logTail(cluster: MarathonAccess, location: TaskLocation): Promise<string> {
  const { frameworkId = "" } = await cluster.marathon.info();
  const sandbox = agentSandbox(cluster.link.dial, location.host, taskDirectory(frameworkId, location.taskId));
  const lines = (await lastLines(sandbox, shownLines)).filter((line) => line !== "");
  if (lines.length === 0) return "";
  return `\nLast log lines on ${cluster.machineName(location.host)}:\n${lines.map((line) => `  ${line}`).join("\n")}`;
}

/** The log of the task that explains a verdict: the last one that failed, or else one that fails its health check. */
async function evidence(cluster: MarathonAccess, service: Service, verdict: Verdict): Promise<string> {
  const failure = verdict.reasons.some(({ isExit }) => isExit) ? currentFailure(service) : undefined;
  const unhealthy = service.tasks?.find(({ healthCheckResults = [] }) =>
    healthCheckResults.some(({ alive }) => !alive),
  );
  const checked = containersOf(service).filter(({ instanceId }) => instanceId === unhealthy?.id);
  const cause = unhealthy?.healthCheckResults?.find(({ alive }) => !alive)?.lastFailureCause;
  const task = failure ?? checked.find(({ name }) => cause === `container ${name}`) ?? checked[0];
  // The verdict abbreviates a long message.
  const message =
    failure && shortMessage(failure.message) !== failure.message ? `\nLast failure: ${failure.message}` : "";
  return task ? `${message}${await logTail(cluster, task).catch(() => "")}` : "";
}

export interface WaitOptions {
  timeoutSeconds: number;
  /** Receives each new state, the first failure with its log, and the duration of a long wait. */
  progress(line: string): void;
  intervalMs?: number;
}

/** How the wait for an app or a pod ended. Without a `service`, it does not exist any more. */
export interface Outcome {
  id: string;
  service?: Service;
  verdict?: Verdict;
  /** Why it does not work, with the tail of a failed task's log. */
  problem?: string;
  /** The problem lasts until the definition is changed. */
  isFinal?: true;
  /** Another change has replaced the awaited one. */
  isSuperseded?: true;
}

function hasUncheckedTask({ pod, healthChecks }: Service): boolean {
  return healthChecks.length < (pod ? (pod.spec as Pod).containers.length : 1);
}

/** Whether another configuration has replaced the awaited one. Scaling and restarts do not. */
function isSuperseded(awaited: Service, current: Service): boolean {
  const configOf = ({ pod, ...app }: Service): object => ({
    ...withoutState(pod ? "pod" : "app", { ...(pod?.spec ?? app) }),
    instances: undefined,
    scaling: undefined,
  });
  if (current.version === awaited.version) return false;
  return current.version < awaited.version || !isDeepStrictEqual(configOf(awaited), configOf(current));
}

/** The wait for one app or pod. */
class Watch {
  outcome: Outcome | undefined;
  private readonly reported = new Set<string>();
  private reportedAtMs = 0;
  private hasShownLog = false;
  private isOvertime = false;
  private finalSinceMs: number | undefined;
  /** As it was first read. */
  private awaited: Service | undefined;
  private up: { tasks: string; sinceMs: number } | undefined;

  constructor(
    readonly id: string,
    private readonly cluster: MarathonAccess,
    private readonly options: WaitOptions,
  ) {}

  async update(service: Service | undefined, context: ClusterContext, isLate: boolean): Promise<void> {
    const { id, cluster, options } = this;
    const name = id.slice(1);
    const late = `${name} is not up after ${options.timeoutSeconds} s`;
    if (!service) {
      const isStopping = context.deployments.some((each) => [...each.affectedApps, ...each.affectedPods].includes(id));
      if (!isStopping) this.outcome = { id };
      else if (isLate) this.outcome = { id, problem: `${name} was removed, but its tasks have not stopped` };
      return;
    }
    const nowMs = Date.now();
    const verdict = verdictOf(service, { ...context, machineName: (address) => cluster.machineName(address) }, nowMs);
    const routes = context.routes(service);
    const found = { id, service, verdict };
    const causes = verdict.reasons.map(({ cause }) => cause);
    const isFinal =
      isUp(service) && causes.length > 0 && causes.every((each) => each === "route" || each === "outdated");
    this.finalSinceMs = isFinal ? (this.finalSinceMs ?? nowMs) : undefined;
    this.awaited ??= service;
    if (isSuperseded(this.awaited, service)) {
      this.outcome = {
        ...found,
        problem: `${name} was rolled back or changed while it was being deployed`,
        isFinal: true,
        isSuperseded: true,
      };
    } else if (this.finalSinceMs !== undefined) {
      const text = verdict.reasons.map((reason) => reason.text).join("; ");
      // Another change of the same update may be about to release the name, or to resume the rollout.
      const mayPass = causes.includes("outdated") || text.includes("already belongs to");
      if (mayPass && !isLate && nowMs - this.finalSinceMs < routesMs) return;
      const problem = `${name} is not ${causes.includes("route") ? "served" : "updated"}: ${text}`;
      this.outcome = { ...found, problem, isFinal: true };
    } else if (isSettled(verdict)) {
      const tasks = String(service.tasks?.map((task) => task.id).sort());
      const isReplaced = this.up?.tasks !== tasks;
      if (isReplaced || !this.up) this.up = { tasks, sinceMs: nowMs };
      const upMs = nowMs - this.up.sinceMs;
      // This may outlast the timeout, but only once: the next crash ends the wait.
      if (service.instances > 0 && hasUncheckedTask(service) && upMs < stableMs) {
        if (isReplaced && this.isOvertime)
          this.outcome = { ...found, problem: `${late}: its tasks keep being replaced.` };
        this.isOvertime = isLate;
        return;
      }
      if (routes.pending && service.instances > 0) {
        if (upMs < routesMs && !isLate) return;
        options.progress(`warning: the routes of ${name} were not checked: ${routes.pending}`);
      }
      this.outcome = found;
    } else if (isLate) {
      // After a short timeout, the durations would only repeat it.
      const reasons = describeVerdict(verdict, options.timeoutSeconds * 1000 < reminderMs ? undefined : nowMs);
      const problem = `${late}: ${reasons}.${await evidence(cluster, service, verdict)}`;
      this.outcome = { ...found, problem };
    } else {
      this.up = undefined;
      await this.report(service, verdict, nowMs);
    }
  }

  private async report(service: Service, verdict: Verdict, nowMs: number): Promise<void> {
    const name = this.id.slice(1);
    const text = describeVerdict(verdict);
    // A crashing app cycles through the same states, with other counts.
    const state = text.replace(/the next try is in \d+ s(, )?|\d+ restarts, /g, "");
    const isNew = !this.reported.has(state);
    if (isNew || nowMs - this.reportedAtMs >= reminderMs) {
      this.options.progress(`${name}: ${isNew ? text : describeVerdict(verdict, nowMs)}`);
      this.reported.add(state);
      this.reportedAtMs = nowMs;
    }
    if (this.hasShownLog || !verdict.reasons.some(({ isExit }) => isExit)) return;
    this.hasShownLog = true;
    this.options.progress(`${name}: a task has failed${await evidence(this.cluster, service, verdict)}`);
  }
}

/**
 * Waits until apps and pods work, or the time is up. The time starts again whenever ten of them have come up, so that a
 * large deployment needs no larger timeout.
 * @returns an outcome for each id
 */
export async function awaitServices(
  cluster: MarathonAccess,
  ids: readonly string[],
  options: WaitOptions,
): Promise<Outcome[]> {
  const { marathon } = cluster;
  const watches = ids.map((id) => new Watch(id, cluster, options));
  const pending = (): Watch[] => watches.filter(({ outcome }) => !outcome);
  const sources = { readRoles: cluster.readRoles?.bind(cluster) };
  let [deadline, pendingAtStart] = [Date.now() + options.timeoutSeconds * 1000, watches.length];
  for (let left = pending(); left.length > 0; left = pending()) {
    if (pendingAtStart - left.length >= 10 && Date.now() <= deadline)
      [deadline, pendingAtStart] = [Date.now() + options.timeoutSeconds * 1000, left.length];
    const isLate = Date.now() > deadline;
    try {
      const ids = left.map(({ id }) => id);
      const [services, context] = await Promise.all([findServices(marathon, ids), readContext(marathon, sources)]);
      for (const watch of left) await watch.update(services.get(watch.id), context, isLate);
    } catch (error) {
      if (!isTransient(error) || isLate) throw error;
    }
    if (pending().length > 0) await delay(options.intervalMs ?? pollMs);
  }
  return watches.flatMap(({ outcome }) => outcome ?? []);
}

/** Waits for one app. @throws Error with the reason if it does not work in time */
export async function awaitApp(
  cluster: MarathonAccess,
  id: string,
  { timeoutSeconds }: { timeoutSeconds: number },
  progress: (line: string) => void,
): Promise<Service> {
  const [outcome] = await awaitServices(cluster, [id], { timeoutSeconds, progress });
  if (outcome?.service && !outcome.problem) return outcome.service;
  throw new Error(outcome?.problem ?? `${id.slice(1)} was removed while it was being deployed`);
}
