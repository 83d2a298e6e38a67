import { configVersion } from "@drover/lib/marathon/model/app-change";
import type { Instance } from "@drover/lib/marathon/model/instance";
import { isResident } from "@drover/lib/marathon/model/residency";
import { isPod, type PodSpec, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import { agentOf, type Match, type MatchRules, matchOffer } from "@drover/lib/marathon/placement/resource-matcher";
import type { RejectReason } from "@drover/lib/marathon/reject-reasons";
import type { Offer, Operation, Resource } from "@drover/lib/mesos/types";
import { type Owner, reserve, reservedFor } from "../placement/reservation";
import { taskGroup } from "../placement/task-group";
import { launchOf, newInstanceId, taskIdOf } from "../placement/task-id";
import { type TaskInfoSettings, taskInfo } from "../placement/task-info";

/** An instance that was matched to an offer. */
export interface Launch {
  instance: Instance;
  operations: Operation[];
  /** The offer's remaining resources. */
  left: readonly Resource[];
}

export interface LaunchRules {
  match: MatchRules;
  taskInfo: TaskInfoSettings;
  owner: Owner;
}

/** The existing instances of the app or pod that is being placed. */
export interface Siblings {
  /** Instances of the same configuration. */
  alike: readonly Instance[];
  /** Instances that hold volumes but have no task. */
  reserved: readonly Instance[];
  /** Whether new reservations may be created. */
  mayReserve: boolean;
  /** A failed instance for the next task to reuse. */
  previousInstance?: Instance;
}

/** Launches one instance on an offer's remaining resources, or returns why it does not fit. */
export function launchOn(
  spec: RunSpec,
  offer: Offer,
  left: readonly Resource[],
  siblings: Siblings,
  rules: LaunchRules,
): Launch | RejectReason {
  if (!isPod(spec) && isResident(spec)) {
    for (const instance of siblings.reserved) {
      const own = reservedFor(instance, left);
      if (own) return relaunch(spec, instance, offer, own, left, rules);
    }
    if (!siblings.mayReserve) return "NoCorrespondingReservationFound";
  }
  const match = matchOffer(spec, offer, left, siblings.alike, rules.match);
  if (typeof match === "string") return match;
  const instance = newInstance(spec, offer, match, siblings.previousInstance);
  if (isPod(spec)) {
    const placement = { ...placementOf(instance, offer, match.resources), spec, instanceId: instance.id };
    const containers = instance.containers ?? [];
    const { frameworkId } = rules.owner;
    const launch_group = taskGroup({ ...placement, containers, frameworkId }, rules.taskInfo);
    return { instance, operations: [{ type: "LAUNCH_GROUP", launch_group }], left: match.left };
  }
  if (!isResident(spec)) {
    const task = taskInfo({ app: spec, ...placementOf(instance, offer, match.resources) }, rules.taskInfo);
    return { instance, operations: [{ type: "LAUNCH", launch: { task_infos: [task] } }], left: match.left };
  }
  const reserved = reserve(spec, instance.id, match, rules.owner);
  if (typeof reserved === "string") return reserved;
  const { operations, resources, volumes } = reserved;
  const task = taskInfo({ app: spec, ...placementOf(instance, offer, resources) }, rules.taskInfo);
  return {
    instance: { ...instance, volumes },
    operations: [...operations, { type: "LAUNCH", launch: { task_infos: [task] } }],
    left: reserved.left,
  };
}

/** Launches a resident instance's next task on its reserved resources. */
function relaunch(
  spec: Exclude<RunSpec, PodSpec>,
  reserved: Instance,
  offer: Offer,
  resources: Resource[],
  left: readonly Resource[],
  rules: LaunchRules,
): Launch {
  const { startedAt: _startedAt, unreachableSince: _since, startsFirst: _first, ...kept } = reserved;
  const instance: Instance = {
    ...kept,
    ...stagingFields(spec, offer),
    // The reservation is offered only to the role that it was made for.
    role: reserved.role,
    taskId: taskIdOf(reserved.id, "_app", launchOf(reserved.taskId) + 1),
  };
  const task = taskInfo({ app: spec, ...placementOf(instance, offer, resources) }, rules.taskInfo);
  return {
    instance,
    operations: [{ type: "LAUNCH", launch: { task_infos: [task] } }],
    left: left.filter((each) => !resources.includes(each)),
  };
}

function newInstance(spec: RunSpec, offer: Offer, { hostPorts }: Match, previousInstance?: Instance): Instance {
  const id = previousInstance?.id ?? newInstanceId(spec.id);
  const launch = previousInstance ? launchOf(previousInstance.taskId) + 1 : 1;
  const stagedAt = new Date().toISOString();
  const containers = isPod(spec)
    ? spec.pod.containers.map(({ name }) => ({
        name,
        taskId: taskIdOf(id, name, launch),
        state: "TASK_STAGING" as const,
        since: stagedAt,
        networks: [],
      }))
    : undefined;
  return {
    id,
    taskId: containers?.[0]?.taskId ?? taskIdOf(id, "_app", launch),
    appId: spec.id,
    hostPorts,
    ...stagingFields(spec, offer),
    ...(containers ? { containers } : {}),
  };
}

function stagingFields(spec: RunSpec, offer: Offer) {
  return {
    ...agentOf(offer),
    version: spec.version,
    configVersion: configVersion(spec),
    role: spec.role,
    agentId: offer.agent_id.value,
    state: "TASK_STAGING" as const,
    isConfirmed: false,
    goal: "run" as const,
    stagedAt: new Date().toISOString(),
    ipAddresses: [],
  };
}

function placementOf({ taskId, hostPorts }: Instance, offer: Offer, resources: Resource[]) {
  return { taskId, agentId: offer.agent_id.value, host: offer.hostname, hostPorts, resources };
}
