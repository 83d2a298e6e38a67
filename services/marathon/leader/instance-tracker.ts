import { configVersion } from "@drover/lib/marathon/model/app-change";
import {
  conditionOf,
  decisiveStatus,
  hasEnded,
  type Instance,
  isFailure,
  liveTaskIdsOf,
  taskIdsOf,
  withStatus,
} from "@drover/lib/marathon/model/instance";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { AppDefinition, FailureHistory, TaskFailure } from "@drover/lib/marathon/types";
import type { TaskStatus } from "@drover/lib/mesos/types";
import { namesLabel } from "@drover/lib/routing/virtual-addresses";
import { launchTimedOut, startTimedOut } from "@drover/lib/verdict/reasons";
import { ownerOf } from "../placement/task-id";
import type { LeaderContext } from "./context";
import { type StoredFailure, withFailure } from "./failure-history";
import type { Proxies } from "./proxies";
import type { ReleaseList } from "./release-list";
import { copiesOf, hasEmptyVolumes, reservedAfter } from "./reservations";
import { exitOf, failureStates } from "./task-failure";
import { isDueForExpunge } from "./timeouts";
import type { VolumeLocks } from "./volume-locks";

interface Context extends LeaderContext {
  readonly proxies: Proxies;
  readonly releases: ReleaseList;
  readonly volumeLocks: VolumeLocks;
  readonly canaries: {
    targetOf(appId: string): AppDefinition | undefined;
    taskFailed(instance: Instance, failure: TaskFailure): Promise<void>;
  };
}

/** How long a task may finish its requests after the proxies have released it. */
const drainMs = 1_000;

/** Tracks every task from launch to termination, in memory and in the store. */
export class InstanceTracker {
  readonly failures = new Map<string, TaskFailure>();
  readonly histories = new Map<string, FailureHistory>();
  /** By app: the unrequested exits since this instance became leader. */
  readonly restarts = new Map<string, number>();

  constructor(private readonly context: Context) {}

  /** Loads the previous leader's instances. */
  restore(instances: readonly Instance[], failures: readonly StoredFailure[]): void {
    for (const instance of instances) this.context.instances.put(instance);
    for (const { history, ...failure } of failures) {
      this.failures.set(failure.appId, failure);
      if (history) this.histories.set(failure.appId, history);
    }
    for (const instance of instances) {
      if (instance.goal === "stop") this.kill(instance, this.mayHaveRequests(instance));
      if (instance.state !== "RESERVED") this.watchHealth(instance);
    }
  }

  /** Registers a task before its launch. Resolves once it is stored. */
  async launch(launched: Instance): Promise<void> {
    const target = this.context.canaries.targetOf(launched.appId);
    const isCanary = target !== undefined && target.version === launched.version;
    const instance: Instance = isCanary ? { ...launched, isCanary } : launched;
    // A definition without instances may have been pruned.
    if (isCanary) this.context.definitions.add(target);
    this.context.instances.put(instance);
    this.publishChange(instance, "Provisioned");
    await this.context.store.saveInstance(instance);
  }

  /** Makes a canary instance a regular one of the app, which has its definition now. Resolves once it is stored. */
  async adopt({ isCanary: _, ...canary }: Instance, app: RunSpec): Promise<void> {
    const instance = { ...canary, version: app.version, configVersion: configVersion(app) };
    this.context.instances.put(instance);
    this.watchHealth(instance);
    await this.context.store.saveInstance(instance);
  }

  /** Applies a status update. Resolves once it is stored and can be acknowledged. */
  async update(status: TaskStatus): Promise<void> {
    const instance = this.context.instances.withTask(status.task_id.value);
    if (instance === undefined) return this.updateUnknown(status);
    if (instance.state === "RESERVED") return this.updateReserved(instance, status);
    if (status.healthy !== undefined)
      this.context.health.reported(instance.id, status.healthy, this.checkIndexOf(instance, status));
    const updated = withStatus(instance, status, new Date().toISOString());
    if (hasEnded(updated.state)) {
      await this.end(updated, status);
    } else {
      if (hasEnded(status.state)) this.context.killer.remove(status.task_id.value);
      this.context.instances.put(updated);
      this.watchHealth(updated);
      if (updated.containers || updated.state !== instance.state) this.publishStatus(updated, status);
      if (updated.state !== instance.state) this.publishChange(updated, conditionOf(updated.state));
      this.context.controller.advanceSoon();
      if (this.mustExpunge(updated)) await this.expunge(updated, status.message ?? "unreachable");
      else if (!isSame(updated, instance)) await this.save(updated);
    }
  }

  /**
   * An agent holds TASK_RUNNING back until TASK_STARTING is acknowledged, so that write is not awaited: a new leader
   * learns the state by reconciliation. With volumes, the write also records that they may hold data.
   */
  private async save(instance: Instance): Promise<void> {
    const saved = this.context.store.saveInstance(instance);
    if (instance.state === "TASK_STARTING" && !instance.volumes) this.context.watch(saved);
    else await saved;
  }

  /**
   * Kills a task. An unreachable task is expunged instead, and killed if it returns.
   * @param wipe also destroys its volumes
   */
  async stop(instance: Instance, wipe = false): Promise<void> {
    if (instance.state === "RESERVED") return wipe ? this.removeReserved({ ...instance, wipe }) : undefined;
    const stopping: Instance = { ...instance, goal: "stop", ...(wipe ? { wipe } : {}) };
    if (instance.state === "TASK_UNREACHABLE") return this.expunge(stopping, "killed while unreachable");
    if (instance.goal === "stop" && (!wipe || instance.wipe)) return;
    await this.scheduleKill(stopping, false);
  }

  /** Like {@link stop}, but first waits until the proxies have drained the task. For tasks whose app keeps running. */
  async retire(instance: Instance, wipe = false): Promise<void> {
    const { taskId, agentId, goal } = instance;
    if (goal === "stop" || !this.mayHaveRequests(instance)) return this.stop(instance, wipe);
    const stopping: Instance = { ...instance, goal: "stop", ...(wipe ? { wipe } : {}) };
    const saved = this.scheduleKill(stopping, true);
    this.publishStatus(stopping, { task_id: { value: taskId }, agent_id: { value: agentId }, state: "TASK_KILLING" });
    await saved;
  }

  /** Proxies reach a task through its host ports, or by a service name. */
  private mayHaveRequests({ appId, state, hostPorts }: Instance): boolean {
    const spec = this.context.state.root.specs.get(appId);
    const labels = spec && (isPod(spec) ? spec.pod.labels : spec.labels);
    return state === "TASK_RUNNING" && (hostPorts.length > 0 || labels?.[namesLabel] !== undefined);
  }

  private async scheduleKill(stopping: Instance, drainsFirst: boolean): Promise<void> {
    this.context.instances.put(stopping);
    this.watchHealth(stopping);
    this.kill(stopping, drainsFirst);
    this.context.controller.advanceSoon();
    await this.context.store.saveInstance(stopping);
  }

  /** An unreachable task is expunged if it was being killed, or once `expungeAfterSeconds` have passed. */
  private mustExpunge(instance: Instance): boolean {
    if (instance.goal === "stop" && instance.state === "TASK_UNREACHABLE") return true;
    return isDueForExpunge(instance, this.context.definitions.of(instance)?.unreachableStrategy, Date.now());
  }

  /** Forgets a task without a terminal status update. */
  async expunge(instance: Instance, message: string): Promise<void> {
    const { taskId, agentId } = instance;
    await this.end(instance, { task_id: { value: taskId }, agent_id: { value: agentId }, state: "TASK_LOST", message });
  }

  /**
   * Notes that an instance's volumes are offered under another agent id. An agent that registers again keeps its volumes,
   * but not its tasks, and Mesos never reports the end of those that were unreachable.
   */
  async followAgent(instance: Instance, agentId: string): Promise<void> {
    const followed = { ...instance, agentId };
    if (instance.state === "TASK_UNREACHABLE") return this.expunge(followed, "its agent registered under a new id");
    if (instance.state !== "RESERVED") return;
    this.context.instances.put(followed);
    await this.context.store.saveInstance(followed);
  }

  /** Forgets an instance that only holds volumes. They are destroyed only if it has `wipe` or a release request. */
  async removeReserved(instance: Instance): Promise<void> {
    const { instances, store } = this.context;
    instances.remove(instance);
    const released = this.releaseOrKeepVolumes(instance);
    this.onResourcesFreed();
    await Promise.all([released, store.removeInstance(instance.id)]);
  }

  /** Handles the volumes of an instance that is being removed. */
  private async releaseOrKeepVolumes(instance: Instance, areEmpty = false): Promise<void> {
    const { releases, state } = this.context;
    const { id, appId, host, volumes, wipe } = instance;
    if (volumes === undefined) return;
    if (wipe || areEmpty || releases.has(id)) {
      const doomed = [instance, ...copiesOf(instance)].filter((each) => !releases.has(each.id));
      await Promise.all(doomed.map((each) => releases.request(each)));
    } else if (!state.root.specs.has(appId))
      releases.reportKept(
        id,
        host,
        volumes.map(({ persistenceId }) => persistenceId),
      );
  }

  private async end(instance: Instance, status: TaskStatus): Promise<void> {
    const { instances, definitions, killer, health, readiness, store } = this.context;
    const app = definitions.of(instance);
    const now = new Date();
    const reserved = reservedAfter(instance, status.state, this.context.state.root.specs.has(instance.appId));
    if (reserved) instances.put(reserved);
    else instances.remove(instance);
    const released = reserved
      ? undefined
      : this.releaseOrKeepVolumes(instance, hasEmptyVolumes(instance, status.state));
    for (const taskId of taskIdsOf(instance)) killer.remove(taskId);
    const wasHealthy = health.isHealthy(instance.id) === true;
    const cause = decisiveStatus(instance, status);
    health.forget(instance.id);
    readiness.forget(instance.id);
    if (app && instance.goal === "run") this.updateBackoff(app, instance, cause, now);
    if (instance.goal === "run" && isFailure(cause.state)) {
      this.countAsDeployed(instance);
      if (!reserved) this.context.queue.failed(instance);
    }
    this.publishStatus({ ...instance, state: status.state }, status);
    this.publishChange({ ...instance, state: status.state }, conditionOf(status.state));
    this.onResourcesFreed();
    const recorded = this.recordExit(instance, app, cause, wasHealthy);
    const kept = reserved ? store.saveInstance(reserved) : store.removeInstance(instance.id);
    await Promise.all([released, kept, recorded]);
  }

  /** Kills a task that fails its health check, and records that as its failure. */
  async stopUnhealthy(instance: Instance, message: string): Promise<void> {
    const status: TaskStatus = { task_id: { value: instance.taskId }, state: "TASK_KILLED", healthy: false, message };
    const exit = exitOf(instance, undefined, status, new Date());
    await Promise.all([instance.goal === "run" && this.record(instance, exit, true, true), this.stop(instance)]);
  }

  /** Kills a task that has not started in time, and records that as its failure. */
  async stopLate(instance: Instance): Promise<void> {
    // Only a pod pulls its images after it has reported TASK_STARTING.
    const message = instance.state === "TASK_STARTING" && !instance.containers ? startTimedOut : launchTimedOut;
    const status: TaskStatus = { task_id: { value: instance.taskId }, state: "TASK_KILLED", message };
    const exit = exitOf(instance, undefined, status, new Date());
    await Promise.all([this.record(instance, exit, true, true), this.stop(instance)]);
  }

  private async recordExit(
    instance: Instance,
    spec: RunSpec | undefined,
    status: TaskStatus,
    wasHealthy: boolean,
  ): Promise<void> {
    const isUnrequested = instance.goal === "run";
    const isUnhealthy = isUnrequested && status.state === "TASK_KILLED" && status.healthy === false;
    // A lost slave is not the app's fault, so it does not count as a restart.
    const hasExited = isUnrequested && ["TASK_FAILED", "TASK_ERROR", "TASK_FINISHED"].includes(status.state);
    const exit = exitOf(instance, spec, status, new Date());
    await this.record(
      instance,
      exit,
      isUnhealthy || failureStates.includes(status.state),
      isUnhealthy || hasExited,
      wasHealthy,
    );
  }

  /** The history is stored with `lastTaskFailure`, so a successful exit costs no write. */
  private async record(
    instance: Instance,
    exit: TaskFailure,
    isFailed: boolean,
    isRestart: boolean,
    wasHealthy = false,
  ): Promise<void> {
    const { appId } = instance;
    // A canary's exit says nothing about the app's own definition.
    if (instance.isCanary) return isRestart ? this.context.canaries.taskFailed(instance, exit) : undefined;
    if (isRestart) {
      this.restarts.set(appId, (this.restarts.get(appId) ?? 0) + 1);
      const backoff = this.context.definitions.of(instance)?.maxLaunchDelaySeconds ?? 0;
      const ended = { ...exit, startedAt: instance.startedAt };
      const history = withFailure(this.histories.get(appId), ended, instance.configVersion, backoff, wasHealthy);
      this.histories.set(appId, history);
    }
    if (!isFailed) return;
    this.failures.set(appId, exit);
    const stored: StoredFailure = { ...exit, history: this.histories.get(appId) };
    await this.context.store.saveFailure(stored);
  }

  /** Offers that were declined earlier may fit now. */
  private onResourcesFreed(): void {
    this.context.controller.advanceSoon();
    this.context.interest.refresh();
  }

  /** A task without checks that ran and then failed does not hold up its deployment. */
  private countAsDeployed({ id, appId, startedAt, configVersion: version }: Instance): void {
    const spec = this.context.state.root.specs.get(appId);
    if (spec === undefined || startedAt === undefined || version !== configVersion(spec)) return;
    if (spec.healthChecks.length + spec.readinessChecks.length > 0) return;
    for (const deployment of this.context.state.deploymentsOf(appId)) deployment.failed(appId, id);
  }

  private kill(instance: Instance, drainsFirst: boolean): void {
    const { instances, killer, proxies } = this.context;
    const send = (delayMs: number): void => {
      const current = instances.withTask(instance.taskId);
      if (current === undefined || current.state === "RESERVED") return;
      for (const taskId of liveTaskIdsOf(current)) killer.add({ taskId, agentId: current.agentId }, delayMs);
    };
    if (drainsFirst) proxies.afterRelease(instance, () => send(drainMs));
    else send(0);
  }

  /** The index of the health check that a pod's status update refers to. Undefined for an app, which has only one. */
  private checkIndexOf(instance: Instance, status: TaskStatus): number | undefined {
    const spec = this.context.definitions.of(instance);
    if (spec === undefined || !isPod(spec)) return undefined;
    const name = instance.containers?.find(({ taskId }) => taskId === status.task_id.value)?.name;
    return spec.pod.containers.filter(({ healthCheck }) => healthCheck).findIndex((each) => each.name === name);
  }

  /** A task that failed, or was killed for failing its health check, delays the next one. */
  private updateBackoff(app: RunSpec, instance: Instance, status: TaskStatus, now: Date): void {
    const { rateLimiter } = this.context.queue;
    if (isFailure(status.state) || status.healthy === false) rateLimiter.failed(app, now.getTime());
    else if (instance.startedAt) rateLimiter.succeeded(app, (now.getTime() - Date.parse(instance.startedAt)) / 1000);
  }

  /** Handles an update for the previous task of an instance that now only holds volumes. */
  private async updateReserved(instance: Instance, status: TaskStatus): Promise<void> {
    if (status.state === "TASK_GONE_BY_OPERATOR") await this.removeReserved(instance);
    else this.updateUnknown(status);
  }

  /** Kills an unknown or expunged task, so that it does not overlap with its replacement. */
  private updateUnknown(status: TaskStatus): void {
    const { killer, volumeLocks, controller, events, log } = this.context;
    const taskId = status.task_id.value;
    volumeLocks.noteStray(taskId, status.state);
    controller.advanceSoon();
    if (hasEnded(status.state)) {
      killer.remove(taskId);
      events.publish("unknown_instance_terminated_event", { ...ownerOf(taskId), condition: conditionOf(status.state) });
    } else if (status.state !== "TASK_UNREACHABLE" && status.agent_id) {
      log.warn({ taskId, state: status.state }, "killing an unknown task");
      killer.add({ taskId, agentId: status.agent_id.value });
    }
  }

  private watchHealth(instance: Instance): void {
    const app = this.context.definitions.of(instance);
    if (app === undefined) return;
    this.context.health.update(instance, app);
    this.context.readiness.update(instance, app);
  }

  private publishStatus(instance: Instance, status: TaskStatus): void {
    this.context.events.publish("status_update_event", {
      slaveId: instance.agentId,
      taskId: status.task_id.value,
      taskStatus: status.state,
      message: status.message ?? "",
      appId: instance.appId,
      host: instance.host,
      ipAddresses: instance.ipAddresses,
      ports: instance.hostPorts.filter((port) => port !== null),
      version: instance.version,
      stagedAt: instance.stagedAt,
    });
  }

  private publishChange(instance: Instance, condition: string): void {
    this.context.events.publish("instance_changed_event", {
      instanceId: instance.id,
      condition,
      runSpecId: instance.appId,
      agentId: instance.agentId,
      host: instance.host,
      runSpecVersion: instance.version,
    });
  }
}

function isSame(a: Instance, b: Instance): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
