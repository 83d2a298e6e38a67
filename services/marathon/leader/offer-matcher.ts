import { configVersion } from "@drover/lib/marathon/model/app-change";
import type { AgentProperties, Instance } from "@drover/lib/marathon/model/instance";
import { isResident } from "@drover/lib/marathon/model/residency";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import { agentOf } from "@drover/lib/marathon/placement/resource-matcher";
import type { RejectReason } from "@drover/lib/marathon/reject-reasons";
import type { Offer, Operation } from "@drover/lib/mesos/types";
import { release, reservationsIn, reservedFor } from "../placement/reservation";
import { type Candidate, lessLoadedThan, rankCandidates, zoneOf } from "../placement/spreading";
import type { LeaderContext } from "./context";
import type { DeploymentManager } from "./deployment-manager";
import type { InstanceTracker } from "./instance-tracker";
import { type Launch, type LaunchRules, launchOn, type Siblings } from "./launch";
import type { ReleaseList } from "./release-list";
import type { SpareVolumeRequests } from "./spare-volumes";
import type { VolumeLocks } from "./volume-locks";
import type { TargetOffer, VolumeMoves } from "./volume-moves";

/** A placeholder for a second agent, while a new leader has seen only one. */
const placeholderHost = "";

/** The agents that offers are expected from: every agent seen so far, until waiting for its offer times out. */
class ExpectedAgents {
  private readonly expected = new Map<string, string | undefined>([[placeholderHost, undefined]]);

  /** Zones by host name. */
  get zones(): ReadonlyMap<string, string | undefined> {
    return this.expected;
  }

  /** Records an agent that made an offer or runs an instance. */
  add(agent: AgentProperties): void {
    this.expected.set(agent.host, zoneOf(agent));
    if (this.expected.size > 2) this.expected.delete(placeholderHost);
  }

  /** Stops expecting offers from agents that are full or gone. */
  remove(hosts: readonly string[]): void {
    for (const host of hosts) this.expected.delete(host);
  }
}

interface Context extends LeaderContext {
  readonly deployments: DeploymentManager;
  readonly moves: VolumeMoves;
  readonly releases: ReleaseList;
  readonly spares: SpareVolumeRequests;
  readonly tracker: InstanceTracker;
  readonly volumeLocks: VolumeLocks;
}

/** How long offers are declined for while deployments are running. */
const busyRefuseMs = 1_000;

/** How long an app waits for offers from less loaded agents. Recently declined offers return within this time. */
const spreadWaitMs = busyRefuseMs + 500;

/** How long a fallback offer is declined for while a better one is awaited. */
const fallbackRefuseMs = 250;

/** An offer during a matching round. */
interface OpenOffer extends TargetOffer {
  launches: Launch[];
  /** An instance fits, but is waiting for another agent's offer. */
  isFallback?: true;
}

/** Matches offers to pending launches, and declines the rest. */
export class OfferMatcher {
  private readonly agents = new ExpectedAgents();
  private isFirstRound = true;

  constructor(private readonly context: Context) {}

  /** Matches a batch of offers together, so that instances are spread over them. */
  onOffers(offers: readonly Offer[]): void {
    const { queue, instances, leaving, moves, watch } = this.context;
    queue.beginRound();
    if (this.isFirstRound) for (const instance of instances.all()) this.agents.add(instance);
    this.isFirstRound = false;
    for (const offer of offers) {
      leaving.offered(offer.agent_id.value);
      this.agents.add(agentOf(offer));
    }
    const rules = this.rules();
    const open = offers.map(
      (offer): OpenOffer => ({ offer, agent: agentOf(offer), left: offer.resources, launches: [], reservations: [] }),
    );
    if (rules) {
      for (const offer of offers) this.followAgent(offer, rules.owner.frameworkId);
      moves.reserveTargets(open, rules);
      this.context.spares.reserve(open, rules);
      for (const spec of queue.ready(Date.now())) this.place(spec, open, rules);
    }
    for (const each of open) watch(this.respond(each, rules));
  }

  /** Updates the instances whose volumes a new agent offers. */
  private followAgent({ resources, agent_id }: Offer, frameworkId: string): void {
    const { instances, tracker, watch } = this.context;
    for (const { instanceId } of reservationsIn(resources, frameworkId)) {
      const instance = instances.get(instanceId);
      if (instance && instance.agentId !== agent_id.value && reservedFor(instance, resources))
        watch(tracker.followAgent(instance, agent_id.value));
    }
  }

  /** Assigns each pending instance of an app or pod to its best offer. */
  private place(spec: RunSpec, offers: OpenOffer[], rules: LaunchRules): void {
    const { queue, instances, leaving, volumeLocks } = this.context;
    const launching = offers.flatMap(({ launches }) => launches.map(({ instance }) => instance));
    const unfit = new Map<OpenOffer, RejectReason>();
    const alike = instances.ofApp(spec.id).filter((each) => isAlike(each, spec) && !leaving.mustMove(each));
    this.agents.remove(instances.ofApp(spec.id).flatMap((each) => (leaving.mustMove(each) ? each.host : [])));
    for (let wanted = queue.countOf(spec); wanted > 0; wanted--) {
      if (volumeLocks.holderFor(spec, launching)) break;
      const instance = this.placeOne(spec, offers, this.siblingsOf(spec, alike, wanted), rules, unfit);
      if (instance === undefined) break;
      alike.push(instance);
      launching.push(instance);
    }
    for (const [{ offer }, reason] of unfit) queue.rejected(spec, reason, offer);
  }

  /** @param unfit rejected offers; only those rejected by a constraint can match the next instance */
  private placeOne(
    spec: RunSpec,
    offers: readonly OpenOffer[],
    siblings: Siblings,
    rules: LaunchRules,
    unfit: Map<OpenOffer, RejectReason>,
  ): Instance | undefined {
    const { queue, settings } = this.context;
    const candidates = offers.filter(
      (each) => (unfit.get(each) ?? "UnfulfilledConstraint") === "UnfulfilledConstraint",
    );
    for (const open of rankCandidates(candidates, spec, siblings.alike)) {
      const launch = launchOn(spec, open.offer, open.left, siblings, rules);
      if (typeof launch === "string") {
        unfit.set(open, launch);
        continue;
      }
      if (this.hasFairShare(open, spec, siblings.alike)) {
        const hasVolumesHere = siblings.reserved.some(({ id }) => id === launch.instance.id);
        if (!hasVolumesHere && this.waitsForOthers(open, offers, spec, siblings.alike)) {
          // Mark every candidate, because the best one may be on a slave that is about to be drained.
          for (const each of candidates) if (each === open || !unfit.has(each)) each.isFallback = true;
          return undefined;
        }
        // The best offer has reached its launch limit. Wait for it: its remaining resources are offered again at once.
        if (open.launches.length >= settings.max_instances_per_offer) return undefined;
      }
      open.left = launch.left;
      open.launches.push(launch);
      queue.launched(launch.instance);
      return launch.instance;
    }
    return undefined;
  }

  /** Offers may arrive one at a time, so the first must not take more than its share of the instances. */
  private hasFairShare({ agent }: OpenOffer, spec: RunSpec, alike: readonly Instance[]): boolean {
    const share = (alike.length + this.context.queue.countOf(spec)) / this.agents.zones.size;
    // With fewer instances than agents, spread by zone.
    if (share < 1) return alike.some((each) => zoneOf(each) === zoneOf(agent));
    return alike.filter(({ host }) => host === agent.host).length >= Math.floor(share);
  }

  /** Whether to keep waiting for an offer from an agent or zone with fewer instances. */
  private waitsForOthers(
    best: Candidate,
    offers: readonly OpenOffer[],
    spec: RunSpec,
    alike: readonly Instance[],
  ): boolean {
    const { queue } = this.context;
    const { role } = spec;
    // An agent that was offered to another of Marathon's roles is offered to this one next.
    const received = [...offers.map(({ offer }) => offer), ...queue.unfitOffersOf(spec)];
    const forRole = received.filter(({ allocation_info }) => (allocation_info?.role ?? role) === role);
    const seen = new Set(forRole.map(({ hostname }) => hostname));
    const awaited = lessLoadedThan(best, this.agents.zones, alike).filter((host) => !seen.has(host));
    if (awaited.length === 0) return false;
    if (queue.defer(spec, Date.now()) < spreadWaitMs) return true;
    this.agents.remove(awaited);
    return false;
  }

  /** Stores the instances before launching them, so that a new leader knows every task. */
  private async respond(
    { offer, launches, reservations, isFallback }: OpenOffer,
    rules: LaunchRules | undefined,
  ): Promise<void> {
    const { tracker, instances, framework, log } = this.context;
    await Promise.all(launches.map(({ instance }) => tracker.launch(instance)));
    const targets = await Promise.all(reservations);
    // Mesos reports a task that was killed before its launch as gone, so it would overlap with its replacement.
    const wanted = launches.filter(({ instance }) => {
      const current = instances.withTask(instance.taskId);
      return current?.goal === "run" && current.state !== "RESERVED";
    });
    const operations = [
      ...(rules ? this.releasesIn(offer, rules.owner.frameworkId) : []),
      ...targets.flat(),
      ...mergeLaunches(wanted.flatMap((launch) => launch.operations)),
    ];
    const refuseMs = isFallback ? fallbackRefuseMs : this.refuseMs();
    try {
      await (operations.length > 0 ? framework.accept(offer, operations) : framework.decline(offer, refuseMs));
    } catch (error) {
      // The subscription was lost, and the offer with it. Reconciliation shows whether the launch arrived.
      log.warn({ offer: offer.id.value, error: (error as Error).message }, "cannot respond to offer");
    }
  }

  /** @param alike the instances of the same configuration, including those launched in this round */
  private siblingsOf(spec: RunSpec, alike: readonly Instance[], wanted: number): Siblings {
    const siblings = isResident(spec) ? this.context.instances.ofApp(spec.id) : [];
    const taken = new Set(alike.map(({ id }) => id));
    const reserved = siblings.filter(({ id, state }) => state === "RESERVED" && !taken.has(id));
    // Tasks that are being killed pass their volumes to their replacements.
    const leaving = siblings.filter(({ goal, wipe }) => goal === "stop" && !wipe);
    const previousInstance = this.context.queue.reusableInstanceOf(spec);
    // A moving instance keeps its place, which an idle one with older data would otherwise take.
    const awaited = siblings.filter(
      (each) =>
        (reserved.includes(each) || leaving.includes(each)) &&
        (each.move?.hold?.hadTask || each.movedFrom || each.startsFirst),
    );
    const usable = reserved.filter((each) => !each.move?.hold && (wanted > awaited.length || awaited.includes(each)));
    return { alike, reserved: usable, mayReserve: wanted > reserved.length + leaving.length, previousInstance };
  }

  /** Undefined before the master has given this framework an id. */
  private rules(): LaunchRules | undefined {
    const { settings, framework } = this.context;
    const principal = settings.mesos_authentication_principal;
    if (framework.id === undefined) return undefined;
    return {
      match: {
        acceptedRolesDefault: settings.accepted_resource_roles_default_behavior,
        random: Math.random,
        ...(settings.enable_features.has("maintenance_mode") ? { drainingSeconds: settings.draining_seconds } : {}),
      },
      taskInfo: {
        confinement: settings,
        envPrefix: settings.env_vars_prefix,
        mesosBridgeName: settings.mesos_bridge_name,
        ...(settings.secrets_key ? { secretsKey: settings.secrets_key } : {}),
      },
      owner: { frameworkId: framework.id, ...(principal ? { principal } : {}) },
    };
  }

  /** A deployment soon needs offers again, without waiting for the next revive. */
  private refuseMs(): number {
    const { state, settings } = this.context;
    return state.deployments.size > 0 ? busyRefuseMs : settings.decline_offer_duration;
  }

  /** Releases the reservations of instances that no longer exist. Volumes are destroyed only on request. */
  private releasesIn(offer: Offer, frameworkId: string): Operation[] {
    const { instances, releases, moves, log } = this.context;
    return reservationsIn(offer.resources, frameworkId).flatMap(({ instanceId, persistenceIds }) => {
      if (instances.get(instanceId)) return [];
      if (releases.has(instanceId)) releases.sent(instanceId);
      else if (persistenceIds.length > 0) {
        if (!moves.statusOf(instanceId)) releases.reportKept(instanceId, offer.hostname, persistenceIds);
        return [];
      }
      log.info({ instanceId, host: offer.hostname, persistenceIds }, "releasing a reservation");
      return release(offer, instanceId);
    });
  }
}

function isAlike({ state, goal, configVersion: version }: Instance, spec: RunSpec): boolean {
  return state !== "RESERVED" && goal === "run" && version === configVersion(spec);
}

/** Combines all tasks into one LAUNCH, after the other operations. */
function mergeLaunches(operations: readonly Operation[]): Operation[] {
  const tasks = operations.flatMap((each) => (each.type === "LAUNCH" ? each.launch.task_infos : []));
  const others = operations.filter((each) => each.type !== "LAUNCH");
  return tasks.length > 0 ? [...others, { type: "LAUNCH", launch: { task_infos: tasks } }] : others;
}
