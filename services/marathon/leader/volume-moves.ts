import { ApiError, unknown } from "@drover/lib/marathon/model/api-error";
import type { Instance, Move, MoveTarget } from "@drover/lib/marathon/model/instance";
import { persistentVolumes } from "@drover/lib/marathon/model/residency";
import { isPod } from "@drover/lib/marathon/model/run-spec";
import { agentOf, matchOffer } from "@drover/lib/marathon/placement/resource-matcher";
import type { RejectReason } from "@drover/lib/marathon/reject-reasons";
import type { AppDefinition, VolumeMove } from "@drover/lib/marathon/types";
import type { Offer, Operation } from "@drover/lib/mesos/types";
import { reservationsIn, reserve } from "../placement/reservation";
import { type Candidate, rankCandidates } from "../placement/spreading";
import { launchOf, newInstanceId, taskIdOf } from "../placement/task-id";
import type { LeaderContext } from "./context";
import type { InstanceTracker } from "./instance-tracker";
import type { LaunchRules } from "./launch";
import type { ReleaseList } from "./release-list";

interface Context extends LeaderContext {
  readonly releases: ReleaseList;
  readonly tracker: InstanceTracker;
}

/** How long a move lasts without a request from its client. */
const leaseMs = 60_000;

type Moving = Instance & { move: Move };

/** An offer on which targets can be reserved. */
export interface TargetOffer extends Candidate {
  offer: Offer;
  /** The operations of each reservation. They resolve once the reservation is stored. */
  reservations: Promise<Operation[]>[];
}

/**
 * Moves instances with persistent volumes to other agents. Marathon reserves empty volumes on the target, and keeps the
 * task stopped. The client copies the data and commits. The target then becomes an instance of its own, and the source is
 * destroyed once the new task serves. A move whose client has stopped is cancelled, so the task returns to the source.
 */
export class VolumeMoves {
  /** By move id. Not stored: a new leader grants a new lease. */
  private readonly leases = new Map<string, { untilMs: number; declined: Map<string, RejectReason> }>();

  constructor(private readonly context: Context) {}

  /**
   * Starts a move, and cancels the instance's previous one. Each has its own target, so an earlier client that is still
   * copying cannot overwrite live data.
   */
  async begin(instanceId: string, hosts: string[]): Promise<VolumeMove> {
    const instance = this.context.instances.get(instanceId);
    if (instance?.volumes === undefined || instance.wipe) {
      throw unknown(`No app has volumes with the instanceId '${instanceId}'. See GET /v2/persistent-volumes.`);
    }
    if (this.appOf(instance) === undefined) {
      throw new ApiError(409, `The app ${instance.appId} no longer defines the volumes of ${instanceId}.`);
    }
    const moving = { ...instance, move: { id: newInstanceId(instance.appId), hosts } };
    await Promise.all([this.releaseTarget(instance), this.save(moving)]);
    return this.renew(moving.move.id, {});
  }

  /** Extends the lease. @param change `stop` stops the task, and keeps it stopped for the rest of the move */
  async renew(id: string, change: { hosts?: string[]; stop?: boolean }): Promise<VolumeMove> {
    const { tracker, interest } = this.context;
    let instance = this.find(id);
    this.leaseOf(id).untilMs = Date.now() + leaseMs;
    const { move, state } = instance;
    if (change.stop && !move.hold) {
      if (!move.target) throw new ApiError(409, `The move ${id} has no target yet.`);
      if (state === "TASK_UNREACHABLE") throw new ApiError(409, `The task ${instance.taskId} is unreachable.`);
      const hadTask = state !== "RESERVED";
      instance = { ...instance, move: { ...move, hold: { hadTask } } };
      await Promise.all([this.save(instance), hadTask && tracker.retire(instance)]);
    } else if (!move.target) {
      const { hosts = move.hosts } = change;
      if (String(hosts) !== String(move.hosts)) await this.save({ ...instance, move: { ...move, hosts } });
      interest.refresh();
    }
    return this.viewOf(this.find(id));
  }

  /** Destroys the target. The task restarts on the source. */
  async cancel(id: string): Promise<void> {
    const { move, ...instance } = this.find(id);
    await Promise.all([this.releaseTarget({ move }), this.save(instance)]);
  }

  /**
   * Makes the target the app's instance. Idempotent.
   * @param taskId the task that had stopped when the client began to copy
   */
  async commit(id: string, taskId: string): Promise<void> {
    const { instances, framework, store, log } = this.context;
    if (instances.get(id)) return;
    const { target } = this.find(id).move;
    const agents = await framework.agents().catch((error: Error) => {
      throw new ApiError(503, `cannot commit the move: the query to the Mesos master failed: ${error.message}`);
    });
    if (instances.get(id)) return;
    const source = this.find(id);
    if (!target || !source.move.hold || source.state !== "RESERVED" || source.taskId !== taskId) {
      throw new ApiError(409, `The move ${id} has not kept the task ${taskId} stopped.`);
    }
    const reservations = agents.flatMap(({ resources }) => reservationsIn(resources, framework.id ?? ""));
    if (reservations.find(({ instanceId }) => instanceId === id)?.persistenceIds.length !== target.volumes.length) {
      throw new ApiError(409, `Mesos does not list the new volumes on ${target.host}.`);
    }
    const { move: _move, region: _region, zone: _zone, ...kept } = source;
    const moved: Instance = {
      ...kept,
      ...target,
      id,
      // The volumes of a first launch count as empty, so the launch counter continues.
      taskId: taskIdOf(id, "_app", launchOf(source.taskId)),
      movedFrom: [...(source.movedFrom ?? []), { id: source.id, role: source.role }],
    };
    log.info({ from: source.id, to: id, host: target.host }, "moved persistent volumes");
    instances.remove(source);
    // The first write commits the move; see `restore`.
    await this.save(moved);
    await this.stored(store.removeInstance(source.id));
  }

  /** Finishes the commits that the previous leader began. Call it once the instances are loaded. */
  restore(): void {
    const { instances, store, watch } = this.context;
    for (const { id } of instances.all().flatMap(({ movedFrom = [] }) => movedFrom)) {
      const source = instances.get(id);
      if (source === undefined) continue;
      instances.remove(source);
      watch(store.removeInstance(id));
    }
  }

  /** Cancels abandoned moves, and destroys the sources of finished ones. Call it periodically. */
  tick(nowMs: number): void {
    const { instances, releases, log, watch } = this.context;
    const running = new Set<string>();
    for (const { movedFrom, ...instance } of instances.all().filter((each) => each.movedFrom)) {
      if (!this.hasSettled(instance)) continue;
      watch(Promise.all([...(movedFrom ?? []).map((source) => releases.request(source)), this.save(instance)]));
    }
    for (const { move } of this.moving()) {
      running.add(move.id);
      if (this.leaseOf(move.id).untilMs >= nowMs) continue;
      log.warn({ move: move.id }, "cancelling a move of persistent volumes: its client has stopped");
      watch(this.cancel(move.id));
    }
    for (const id of this.leases.keys()) if (!running.has(id)) this.leases.delete(id);
  }

  /** The ids of the moves that need an offer. */
  waiting(): string[] {
    return this.moving().flatMap(({ move }) => (move.target ? [] : move.id));
  }

  /** The part that a reservation without an instance plays in a move, if any. */
  statusOf(id: string): "moving" | "moved" | undefined {
    const all = this.context.instances.all();
    if (all.some(({ move }) => move?.id === id)) return "moving";
    return all.some(({ movedFrom }) => movedFrom?.some((source) => source.id === id)) ? "moved" : undefined;
  }

  /** Reserves a target for each waiting move that one of the offers fits. */
  reserveTargets(offers: readonly TargetOffer[], rules: LaunchRules): void {
    for (const instance of this.moving()) {
      const app = instance.move.target ? undefined : this.appOf(instance);
      if (app) this.reserveTarget(instance, app, offers, rules);
    }
  }

  private reserveTarget(
    instance: Moving,
    app: AppDefinition,
    offers: readonly TargetOffer[],
    rules: LaunchRules,
  ): void {
    const { move } = instance;
    // Idle siblings count for constraints too, because their next tasks are not checked against them.
    const placed = this.context.instances
      .ofApp(app.id)
      .flatMap((each) => (each.id === instance.id ? [] : (each.move?.target ?? each)));
    const allowed = offers.filter(({ agent }) => agent.host !== instance.host && move.hosts.includes(agent.host));
    for (const open of rankCandidates(allowed, app, placed)) {
      const { offer } = open;
      const decline = (reason: RejectReason) => {
        // An agent is offered to each of Marathon's roles in turn.
        if (reason !== "UnfulfilledRole") this.leaseOf(move.id).declined.set(offer.hostname, reason);
      };
      const match = matchOffer(app, offer, open.left, placed, rules.match);
      if (typeof match === "string") {
        decline(match);
        continue;
      }
      const reserved = reserve(app, move.id, match, rules.owner);
      if (typeof reserved === "string") {
        decline(reserved);
        continue;
      }
      const { volumes, operations, left } = reserved;
      const { hostPorts } = match;
      const target: MoveTarget = {
        ...agentOf(offer),
        agentId: offer.agent_id.value,
        role: app.role,
        hostPorts,
        volumes,
      };
      open.left = left;
      open.reservations.push(this.save({ ...instance, move: { ...move, target } }).then(() => operations));
      return;
    }
  }

  /** Whether the task serves, or the app needs no task on this instance. */
  private hasSettled({ id, appId, state, goal }: Instance): boolean {
    const { instances, health } = this.context;
    const app = this.context.state.root.specs.get(appId);
    if (app === undefined) return false;
    if (state === "RESERVED") {
      return (
        instances.ofApp(appId).filter((each) => each.state !== "RESERVED" && each.goal === "run").length >=
        app.instances
      );
    }
    return (
      state === "TASK_RUNNING" && goal === "run" && (app.healthChecks.length === 0 || health.isHealthy(id) === true)
    );
  }

  /** The instance's app, if that still defines the same volumes. */
  private appOf({ appId, volumes = [] }: Instance): AppDefinition | undefined {
    const app = this.context.state.root.specs.get(appId);
    if (app === undefined || isPod(app)) return undefined;
    const paths = (all: readonly { containerPath: string }[]) => all.map((each) => each.containerPath).join("/");
    return paths(persistentVolumes(app)) === paths(volumes) ? app : undefined;
  }

  private viewOf({ id: instanceId, taskId, state, move: { id, hosts, target, hold } }: Moving): VolumeMove {
    const held = state === "RESERVED" ? "stopped" : "stopping";
    const declined = [...this.leaseOf(id).declined].flatMap(([host, reason]) => (hosts.includes(host) ? reason : []));
    return {
      ...{ id, instanceId, taskId },
      state: hold ? held : target ? "reserved" : "reserving",
      declined: [...new Set(declined)],
      ...(target && { target: { host: target.host, role: target.role, volumes: target.volumes } }),
    };
  }

  private moving(): Moving[] {
    return this.context.instances.all().filter((each): each is Moving => each.move !== undefined);
  }

  private find(id: string): Moving {
    const found = this.moving().find(({ move }) => move.id === id);
    if (found) return found;
    throw unknown(`The move '${id}' does not exist. It may have expired, or another move may have replaced it.`);
  }

  private leaseOf(id: string) {
    const lease = this.leases.get(id) ?? { untilMs: Date.now() + leaseMs, declined: new Map<string, RejectReason>() };
    this.leases.set(id, lease);
    return lease;
  }

  private async releaseTarget({ move }: Pick<Instance, "move">): Promise<void> {
    if (move?.target) await this.stored(this.context.releases.request({ id: move.id, role: move.target.role }));
  }

  private save(instance: Instance): Promise<void> {
    const { instances, store, controller, interest } = this.context;
    instances.put(instance);
    controller.advanceSoon();
    interest.refresh();
    return this.stored(store.saveInstance(instance));
  }

  /** After a failed write, only a new leader can find out what is stored. */
  private stored(write: Promise<void>): Promise<void> {
    this.context.watch(write);
    return write;
  }
}
