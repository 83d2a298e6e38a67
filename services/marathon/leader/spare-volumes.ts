import { ApiError, unknown } from "@drover/lib/marathon/model/api-error";
import { configVersion } from "@drover/lib/marathon/model/app-change";
import type { Instance } from "@drover/lib/marathon/model/instance";
import { isResident } from "@drover/lib/marathon/model/residency";
import { isPod } from "@drover/lib/marathon/model/run-spec";
import { agentOf, matchOffer } from "@drover/lib/marathon/placement/resource-matcher";
import type { RejectReason } from "@drover/lib/marathon/reject-reasons";
import type { AppDefinition, SpareVolumes } from "@drover/lib/marathon/types";
import { reserve } from "../placement/reservation";
import { rankCandidates } from "../placement/spreading";
import { newInstanceId, taskIdOf } from "../placement/task-id";
import type { LeaderContext } from "./context";
import type { LaunchRules } from "./launch";
import type { TargetOffer } from "./volume-moves";

/** How long a request counts unless its client repeats it. */
const leaseMs = 10_000;

/** How long a slave that has one of the app's instances waits for the others to be offered. */
const spreadWaitMs = 3_000;

interface Request {
  count: number;
  startFirst: boolean;
  untilMs: number;
  /** When the search for the next instance's slave began. */
  sinceMs: number;
  declined: Map<string, RejectReason>;
}

/**
 * Creates idle instances of a suspended app: reservations and empty volumes without a task. A restore fills the volumes,
 * and then scales the app up. Requests are not stored, because their client repeats them.
 */
export class SpareVolumeRequests {
  private readonly requests = new Map<string, Request>();

  constructor(private readonly context: LeaderContext) {}

  /**
   * Asks for instances until the app has `count`. Idempotent.
   * @param startFirst the new instances get tasks before the app's other idle ones
   */
  request(appId: string, count: number, startFirst: boolean): SpareVolumes {
    const { state, controller, interest } = this.context;
    if (!state.root.specs.has(appId)) throw unknown(`App '${appId}' does not exist`);
    if (!this.suspendedApp(appId)) throw new ApiError(409, `${appId} must have persistent volumes and 0 instances.`);
    const nowMs = Date.now();
    const earlier = this.requests.get(appId);
    const { sinceMs, declined } =
      earlier && earlier.untilMs >= nowMs ? earlier : { sinceMs: nowMs, declined: new Map<string, RejectReason>() };
    this.requests.set(appId, { count, startFirst, untilMs: nowMs + leaseMs, sinceMs, declined });
    if (this.waiting().includes(appId)) {
      controller.advanceSoon();
      interest.refresh();
    }
    return { instanceIds: this.instancesOf(appId).map(({ id }) => id), declined: [...new Set(declined.values())] };
  }

  /** The ids of the apps that need an offer. */
  waiting(): string[] {
    for (const [id, { untilMs }] of this.requests) {
      if (untilMs < Date.now() || !this.suspendedApp(id)) this.requests.delete(id);
    }
    return [...this.requests].flatMap(([id, { count }]) => (this.instancesOf(id).length < count ? id : []));
  }

  reserve(offers: readonly TargetOffer[], rules: LaunchRules): void {
    for (const id of this.waiting()) {
      const [app, request] = [this.suspendedApp(id), this.requests.get(id)];
      if (!app || !request) continue;
      while (this.instancesOf(id).length < request.count && this.reserveOne(app, request, offers, rules));
    }
  }

  private reserveOne(
    app: AppDefinition,
    request: Request,
    offers: readonly TargetOffer[],
    rules: LaunchRules,
  ): boolean {
    const { instances, store, controller, watch } = this.context;
    const placed = this.instancesOf(app.id);
    for (const open of rankCandidates(offers, app, placed)) {
      const { offer } = open;
      // Offers may arrive one at a time, and replicas should not end up on the first slave.
      if (placed.some(({ host }) => host === offer.hostname) && Date.now() - request.sinceMs < spreadWaitMs) continue;
      const id = newInstanceId(app.id);
      const match = matchOffer(app, offer, open.left, placed, rules.match);
      const reserved = typeof match === "string" ? match : reserve(app, id, match, rules.owner);
      if (typeof match === "string" || typeof reserved === "string") {
        // An agent is offered to each of Marathon's roles in turn.
        if (reserved !== "UnfulfilledRole") request.declined.set(offer.hostname, reserved as RejectReason);
        continue;
      }
      const now = new Date().toISOString();
      const instance: Instance = {
        ...agentOf(offer),
        id,
        taskId: taskIdOf(id),
        appId: app.id,
        version: app.version,
        configVersion: configVersion(app),
        role: app.role,
        agentId: offer.agent_id.value,
        hostPorts: match.hostPorts,
        state: "RESERVED",
        isConfirmed: true,
        goal: "run",
        stagedAt: now,
        // The volumes of an instance that never ran count as empty.
        startedAt: now,
        ipAddresses: [],
        volumes: reserved.volumes,
        ...(request.startFirst && { startsFirst: true }),
      };
      instances.put(instance);
      const saved = store.saveInstance(instance);
      watch(saved);
      open.left = reserved.left;
      open.reservations.push(saved.then(() => reserved.operations));
      request.sinceMs = Date.now();
      controller.advanceSoon();
      return true;
    }
    return false;
  }

  private instancesOf(appId: string): Instance[] {
    return this.context.instances.ofApp(appId).filter(({ volumes, wipe }) => volumes && !wipe);
  }

  private suspendedApp(id: string): AppDefinition | undefined {
    const app = this.context.state.root.specs.get(id);
    return app && !isPod(app) && isResident(app) && app.instances === 0 ? app : undefined;
  }
}
