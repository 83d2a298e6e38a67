import { configVersion } from "@drover/lib/marathon/model/app-change";
import {
  conditionOf,
  hasEnded,
  type Instance,
  isFailure,
  liveTaskIdsOf,
  taskIdsOf,
  withStatus,
} from "@drover/lib/marathon/model/instance";
import { isPod, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { TaskFailure } from "@drover/lib/marathon/types";
import type { TaskStatus } from "@drover/lib/mesos/types";
import { ownerOf } from "../placement/task-id";
import type { LeaderContext } from "./context";
import { hasEmptyVolumes, reservedAfter } from "./reservations";
import { failureOf } from "./task-failure";
import { isToBeForgotten } from "./time-limits";

/** Time for the proxies to hear that a task is about to end, and to send it nothing more. */
const drainMs = 1_000;

/** Follows every task from its launch to its end, in memory and in the store. */
export class InstanceTracker {
  readonly failures = new Map<string, TaskFailure>();

  constructor(private readonly context: LeaderContext) {}

  /** Takes in the tasks a former leader knew. */
  restore(instances: readonly Instance[], failures: readonly TaskFailure[]): void {
    for (const instance of instances) this.context.instances.put(instance);
    for (const failure of failures) this.failures.set(failure.appId, failure);
    for (const instance of instances) {
      if (instance.goal === "stop") this.kill(instance);
      if (instance.state !== "RESERVED") this.watchHealth(instance);
    }
  }

  /** Adds a task that is about to be launched; resolves when a new leader would know of it. */
  async launch(instance: Instance): Promise<void> {
    this.context.instances.put(instance);
    this.tellChange(instance, "Provisioned");
    await this.context.store.saveInstance(instance);
  }

  /** Takes in a status update; resolves when it is stored and may be acknowledged. */
  async update(status: TaskStatus): Promise<void> {
    const instance = this.context.instances.withTask(status.task_id.value);
    if (instance === undefined) return this.updateUnknown(status);
    if (instance.state === "RESERVED") return this.updateFormer(instance, status);
    if (status.healthy !== undefined)
      this.context.health.reported(instance.id, status.healthy, this.checkOf(instance, status));
    const updated = withStatus(instance, status, new Date().toISOString());
    if (hasEnded(updated.state)) {
      await this.end(updated, status);
    } else {
      if (hasEnded(status.state)) this.context.killer.remove(status.task_id.value);
      this.context.instances.put(updated);
      this.watchHealth(updated);
      if (updated.containers || updated.state !== instance.state) this.tellStatus(updated, status);
      if (updated.state !== instance.state) this.tellChange(updated, conditionOf(updated.state));
      this.context.controller.advanceSoon();
      if (this.isForgotten(updated)) await this.expunge(updated, status.message ?? "unreachable");
      else if (!isSame(updated, instance)) await this.context.store.saveInstance(updated);
    }
  }

  /** Tells a task to end. @param wipe its volumes go, too. One on an agent that is not there is forgotten; should it come back, it is killed then. */
  async stop(instance: Instance, wipe = false): Promise<void> {
    if (instance.state === "RESERVED") return wipe ? this.giveUp({ ...instance, wipe }) : undefined;
    const stopping: Instance = { ...instance, goal: "stop", ...(wipe ? { wipe } : {}) };
    if (instance.state === "TASK_UNREACHABLE") return this.expunge(stopping, "killed while unreachable");
    if (instance.goal === "stop" && (!wipe || instance.wipe)) return;
    await this.endSoon(stopping, 0);
  }

  /** As {@link stop}, for a task whose app goes on: whoever sends it requests hears of it a moment before. */
  async retire(instance: Instance, wipe = false): Promise<void> {
    const { taskId, agentId, state, goal, hostPorts } = instance;
    if (state !== "TASK_RUNNING" || goal === "stop" || hostPorts.length === 0) return this.stop(instance, wipe);
    const stopping: Instance = { ...instance, goal: "stop", ...(wipe ? { wipe } : {}) };
    const saved = this.endSoon(stopping, drainMs);
    this.tellStatus(stopping, { task_id: { value: taskId }, agent_id: { value: agentId }, state: "TASK_KILLING" });
    await saved;
  }

  private async endSoon(stopping: Instance, noticeMs: number): Promise<void> {
    this.context.instances.put(stopping);
    this.watchHealth(stopping);
    this.kill(stopping, noticeMs);
    this.context.controller.advanceSoon();
    await this.context.store.saveInstance(stopping);
  }

  /** Nothing is waited for on an agent that is not there: neither the end of a task that was told to, nor one for too long. */
  private isForgotten(instance: Instance): boolean {
    if (instance.goal === "stop" && instance.state === "TASK_UNREACHABLE") return true;
    return isToBeForgotten(instance, this.context.definitions.of(instance)?.unreachableStrategy, Date.now());
  }

  /** Forgets a task without having heard of its end. */
  async expunge(instance: Instance, message: string): Promise<void> {
    const { taskId, agentId } = instance;
    await this.end(instance, { task_id: { value: taskId }, agent_id: { value: agentId }, state: "TASK_LOST", message });
  }

  /** Forgets an instance that only holds volumes. They are destroyed only if it has `wipe` or a release request. */
  async giveUp(instance: Instance): Promise<void> {
    const { instances, store } = this.context;
    instances.remove(instance);
    const released = this.leaveVolumes(instance);
    this.roomIsFree();
    await Promise.all([released, store.removeInstance(instance.id)]);
  }

  /** Decides about the volumes of an instance that is being forgotten. */
  private async leaveVolumes(instance: Instance, areEmpty = false): Promise<void> {
    const { releases, state } = this.context;
    const { id, appId, host, volumes, wipe } = instance;
    if (volumes === undefined || releases.has(id)) return;
    if (wipe || areEmpty) await releases.request(instance);
    else if (!state.root.specs.has(appId))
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
    const released = reserved ? undefined : this.leaveVolumes(instance, hasEmptyVolumes(instance, status.state));
    for (const taskId of taskIdsOf(instance)) killer.remove(taskId);
    health.forget(instance.id);
    readiness.forget(instance.id);
    if (app && instance.goal === "run") this.slowDown(app, instance, status, now);
    if (instance.goal === "run" && isFailure(status.state)) {
      this.noteFailure(instance);
      if (!reserved) this.context.queue.failed(instance);
    }
    this.tellStatus({ ...instance, state: status.state }, status);
    this.tellChange({ ...instance, state: status.state }, conditionOf(status.state));
    this.roomIsFree();
    const failure = failureOf(instance, app, status, now);
    if (failure) this.failures.set(instance.appId, failure);
    const kept = reserved ? store.saveInstance(reserved) : store.removeInstance(instance.id);
    await Promise.all([released, kept, failure ? store.saveFailure(failure) : undefined]);
  }

  /** An agent has room that it did not have before: what was declined may fit now. */
  private roomIsFree(): void {
    this.context.controller.advanceSoon();
    this.context.interest.refresh();
  }

  /** A task without checks that ran and failed has been deployed all the same; what follows is about the app. */
  private noteFailure({ id, appId, startedAt, configVersion: version }: Instance): void {
    const spec = this.context.state.root.specs.get(appId);
    if (spec === undefined || startedAt === undefined || version !== configVersion(spec)) return;
    if (spec.healthChecks.length + spec.readinessChecks.length > 0) return;
    for (const deployment of this.context.state.deploymentsOf(appId)) deployment.failed(appId, id);
  }

  private kill(instance: Instance, noticeMs = 0): void {
    const { agentId } = instance;
    for (const taskId of liveTaskIdsOf(instance)) this.context.killer.add({ taskId, agentId }, noticeMs);
  }

  /** Which of the health checks a status is about; undefined for an app, which has one that Mesos does. */
  private checkOf(instance: Instance, status: TaskStatus): number | undefined {
    const spec = this.context.definitions.of(instance);
    if (spec === undefined || !isPod(spec)) return undefined;
    const name = instance.containers?.find(({ taskId }) => taskId === status.task_id.value)?.name;
    return spec.pod.containers.filter(({ healthCheck }) => healthCheck).findIndex((each) => each.name === name);
  }

  /** A task that failed, or was killed for failing its health check, delays the next one. */
  private slowDown(app: RunSpec, instance: Instance, status: TaskStatus, now: Date): void {
    const { rateLimiter } = this.context.queue;
    if (isFailure(status.state) || status.healthy === false) rateLimiter.failed(app, now.getTime());
    else if (instance.startedAt) rateLimiter.succeeded(app, (now.getTime() - Date.parse(instance.startedAt)) / 1000);
  }

  /** The last task of an instance that only holds volumes by now. */
  private async updateFormer(instance: Instance, status: TaskStatus): Promise<void> {
    if (status.state === "TASK_GONE_BY_OPERATOR") await this.giveUp(instance);
    else this.updateUnknown(status);
  }

  /** A task that nobody here knows of, or that was given up: it must not run on beside its successor. */
  private updateUnknown(status: TaskStatus): void {
    const { killer, volumeLocks, controller, events, log } = this.context;
    const taskId = status.task_id.value;
    volumeLocks.noteStray(taskId, status.state);
    controller.advanceSoon();
    if (hasEnded(status.state)) {
      killer.remove(taskId);
      events.publish("unknown_instance_terminated_event", { ...ownerOf(taskId), condition: conditionOf(status.state) });
    } else if (status.state !== "TASK_UNREACHABLE" && status.agent_id) {
      log.warn({ taskId, state: status.state }, "killing a task that is not known here");
      killer.add({ taskId, agentId: status.agent_id.value });
    }
  }

  private watchHealth(instance: Instance): void {
    const app = this.context.definitions.of(instance);
    if (app) this.context.health.update(instance, app);
  }

  private tellStatus(instance: Instance, status: TaskStatus): void {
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
    });
  }

  private tellChange(instance: Instance, condition: string): void {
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
