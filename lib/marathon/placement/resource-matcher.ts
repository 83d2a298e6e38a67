import { plainResources, takePorts, takeScalar } from "../../mesos/take-resources";
import type { Offer, Resource } from "../../mesos/types";
import type { AgentProperties } from "../model/instance";
import type { RunSpec } from "../model/run-spec";
import type { RejectReason } from "../reject-reasons";
import { satisfiesConstraint } from "./constraints";
import { type Demand, demandOf } from "./demand";

export interface Match {
  resources: Resource[];
  /** Indexed like the app's ports; null for ports without a host port. */
  hostPorts: (number | null)[];
  /** The offer's remaining resources. */
  left: Resource[];
}

/** `--accepted_resource_roles_default_behavior`: applies to apps without `acceptedResourceRoles`. */
export type AcceptedRolesDefault = "any" | "unreserved" | "reserved";

export interface MatchRules {
  acceptedRolesDefault: AcceptedRolesDefault;
  random: () => number;
  /** `--draining_seconds`: agents this close to maintenance get no tasks. Undefined without `maintenance_mode`. */
  drainingSeconds?: number;
}

/**
 * Matches one instance against an offer's remaining `resources`.
 * @param placed the agents of the other instances with the same configuration
 */
export function matchOffer(
  spec: RunSpec,
  offer: Offer,
  resources: readonly Resource[],
  placed: readonly AgentProperties[],
  rules: MatchRules,
): Match | RejectReason {
  const usable = plainResources(resources, acceptedRoles(spec, rules.acceptedRolesDefault));
  const isForRole = (offer.allocation_info?.role ?? spec.role) === spec.role;
  if (!isForRole || usable.length === 0) return "UnfulfilledRole";
  const agent = agentOf(offer);
  if (!spec.constraints.every((constraint) => satisfiesConstraint(constraint, agent, placed)))
    return "UnfulfilledConstraint";
  if (isNearMaintenance(offer, rules.drainingSeconds, Date.now())) return "AgentMaintenance";
  const demand = demandOf(spec);
  if (demand.gpus === 0 && hasGpus(usable)) return "DeclinedScarceResources";
  const match = take(demand, usable, rules.random);
  if (typeof match === "string") return match;
  const others = resources.filter((each) => !usable.includes(each));
  return { ...match, left: [...others, ...match.left] };
}

/** Takes the demanded resources, or returns which one is insufficient. */
function take(demand: Demand, resources: readonly Resource[], random: () => number): Match | RejectReason {
  const scalars: [string, number, RejectReason][] = [
    ["cpus", demand.cpus, "InsufficientCpus"],
    ["mem", demand.mem, "InsufficientMemory"],
    ["disk", demand.disk, "InsufficientDisk"],
    ["gpus", demand.gpus, "InsufficientGpus"],
  ];
  let left: readonly Resource[] = resources;
  const taken: Resource[] = [];
  for (const [name, amount, reason] of scalars) {
    const step = takeScalar(left, name, amount);
    if (step === undefined) return reason;
    taken.push(...step.taken);
    left = step.left;
  }
  const fixed = [...new Set(demand.ports.flatMap((port) => port || []))];
  const dynamic = demand.ports.filter((port) => port === 0);
  const ports = takePorts(left, [...fixed, ...dynamic], random);
  if (ports === undefined) return "InsufficientPorts";
  const given = ports.ports.slice(fixed.length);
  const hostPorts = demand.ports.map((port) => (port === undefined ? null : port || (given.shift() ?? null)));
  return { resources: [...taken, ...ports.taken], hostPorts, left: ports.left };
}

export function agentOf(offer: Offer): AgentProperties {
  const domain = offer.domain?.fault_domain;
  return {
    host: offer.hostname,
    attributes: offer.attributes ?? [],
    ...(domain ? { region: domain.region.name, zone: domain.zone.name } : {}),
  };
}

function acceptedRoles(spec: RunSpec, byDefault: AcceptedRolesDefault): Set<string> {
  if (spec.acceptedResourceRoles) return new Set(spec.acceptedResourceRoles);
  if (byDefault === "unreserved") return new Set(["*"]);
  return new Set(byDefault === "reserved" ? [spec.role] : ["*", spec.role]);
}

/** Agents with GPUs are kept for tasks that request GPUs, as with upstream's default `--gpu_scheduling_behavior`. */
function hasGpus(resources: readonly Resource[]): boolean {
  return resources.some(({ name, scalar }) => name === "gpus" && (scalar?.value ?? 0) > 0);
}

function isNearMaintenance({ unavailability }: Offer, drainingSeconds: number | undefined, nowMs: number): boolean {
  if (drainingSeconds === undefined || unavailability === undefined) return false;
  const startMs = unavailability.start.nanoseconds / 1e6;
  const lengthMs = (unavailability.duration?.nanoseconds ?? Number.POSITIVE_INFINITY) / 1e6;
  return nowMs >= startMs - drainingSeconds * 1000 && nowMs < startMs + lengthMs;
}
