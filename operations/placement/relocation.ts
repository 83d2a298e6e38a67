import { rules } from "@drover/lib/marathon/dry-run";
import { readPod } from "@drover/lib/marathon/model/pod-request";
import { persistentVolumes } from "@drover/lib/marathon/model/residency";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import { demandOf } from "@drover/lib/marathon/placement/demand";
import { agentOf, matchOffer } from "@drover/lib/marathon/placement/resource-matcher";
import type { PodStatus } from "@drover/lib/marathon/pod-types";
import type { RejectReason } from "@drover/lib/marathon/reject-reasons";
import type { App, InstanceVolumes, Task } from "@drover/lib/marathon/types";
import type { AgentEntry } from "@drover/lib/mesos/operator";
import { takePorts, takeScalar } from "@drover/lib/mesos/take-resources";
import type { Offer, Resource } from "@drover/lib/mesos/types";

/** An app or a pod, with the address of each instance's agent. */
export interface Workload {
  spec: RunSpec;
  instances: { host: string; isUp: boolean }[];
}

/** An app or pod with an instance that no remaining agent would take. */
export interface Stranded {
  id: string;
  /** Why the agents would decline; empty when none remains. */
  reasons: RejectReason[];
}

/** Completes "no other slave …". */
const lacking: Partial<Record<RejectReason, string>> = {
  UnfulfilledRole: "offers resources to its role",
  UnfulfilledConstraint: "meets its constraints",
  InsufficientCpus: "has enough free CPUs",
  InsufficientMemory: "has enough free memory",
  InsufficientDisk: "has enough free disk",
  InsufficientGpus: "has enough free GPUs",
  InsufficientPorts: "has its ports free",
};

/** Why no slave takes an instance; completes "no other slave …". */
export function describeReasons(reasons: readonly RejectReason[]): string {
  return reasons.map((reason) => lacking[reason] ?? `accepts it (${reason})`).join(" and ") || "is in service";
}

/** @param apps with their tasks embedded */
export function workloadsOf(apps: readonly App[], pods: readonly PodStatus[]): Workload[] {
  const isUp = ({ healthChecks }: App, { state, healthCheckResults = [] }: Task) =>
    state === "TASK_RUNNING" && healthCheckResults.filter(({ alive }) => alive).length >= healthChecks.length;
  return [
    ...apps.map((app) => ({
      spec: app,
      instances: (app.tasks ?? []).map((task) => ({ host: task.host, isUp: isUp(app, task) })),
    })),
    ...pods.map(({ spec, instances, lastChanged }) => ({
      spec: { ...readPod(spec, rules, new Map()), version: lastChanged },
      instances: instances.map(({ agentHostname, status }) => ({ host: agentHostname, isUp: status === "STABLE" })),
    })),
  ];
}

/**
 * The apps with persistent volumes, as a move sees them: with idle instances too, and with the volumes' disk space.
 * @param instances Marathon's list of persistent volumes
 */
export function residentWorkloads(apps: readonly App[], instances: readonly InstanceVolumes[]): Workload[] {
  return apps.flatMap((app) => {
    const own = instances.filter(({ appId, status }) => appId === app.id && ["in-use", "idle"].includes(status));
    const disk = persistentVolumes(app).reduce((sum, { persistent }) => sum + persistent.size, app.disk);
    return own.length === 0
      ? []
      : { spec: { ...app, disk }, instances: own.map(({ host }) => ({ host, isUp: false })) };
  });
}

/** Resources can be subtracted from each other when this is equal. */
const kindOf = ({ name, role, reservations, disk, revocable }: Resource) =>
  JSON.stringify([name, reservations?.at(-1) ?? role ?? "*", disk, revocable]);

function without(free: readonly Resource[], used: Resource): Resource[] {
  const alike = free.filter((each) => kindOf(each) === kindOf(used));
  const ports = (used.ranges?.range ?? []).flatMap(({ begin, end }) =>
    Array.from({ length: end - begin + 1 }, (_, i) => begin + i),
  );
  const rest = used.scalar ? takeScalar(alike, used.name, used.scalar.value) : takePorts(alike, ports, Math.random);
  return [...free.filter((each) => !alike.includes(each)), ...(rest?.left ?? [])];
}

/** The offer that an agent would make of everything that its tasks do not use. */
function offerOf({ agent_info, total_resources = [], allocated_resources = [] }: AgentEntry): Offer {
  const { id, hostname, attributes, domain } = agent_info;
  const resources = allocated_resources.reduce(without, total_resources);
  return { id, framework_id: id, agent_id: id, hostname, attributes, domain, resources };
}

/** Places one instance, and takes its resources out of the offer. @returns the offer, or why each declined */
function place(spec: RunSpec, offers: Offer[], siblings: readonly Offer[]): Offer | RejectReason[] {
  const reasons = new Set<RejectReason>();
  const placed = siblings.map(agentOf);
  const count = (offer: Offer) => siblings.filter((sibling) => sibling === offer).length;
  // Marathon spreads an app's instances, too.
  for (const offer of [...offers].sort((a, b) => count(a) - count(b))) {
    const match = matchOffer(spec, offer, offer.resources, placed, { acceptedRolesDefault: "any", random: () => 0 });
    if (typeof match === "string") {
      reasons.add(match);
    } else {
      offer.resources = match.left;
      return offer;
    }
  }
  return [...reasons];
}

/**
 * Simulates, with Marathon's own offer matching, the move of every instance off some agents.
 * @param leaving their addresses
 */
export function strandedWorkloads(
  agents: readonly AgentEntry[],
  workloads: readonly Workload[],
  leaving: ReadonlySet<string>,
): Stranded[] {
  const offers = agents
    .filter(({ active, deactivated, agent_info }) => active && !deactivated && !leaving.has(agent_info.hostname))
    .map(offerOf);
  // Those with the fewest choices go first: constrained ones, then large ones.
  const ordered = [...workloads].sort(
    ({ spec: a }, { spec: b }) =>
      b.constraints.length - a.constraints.length ||
      demandOf(b).cpus - demandOf(a).cpus ||
      demandOf(b).mem - demandOf(a).mem,
  );
  return ordered.flatMap(({ spec, instances }) => {
    const siblings = instances.flatMap(({ host }) => offers.find(({ hostname }) => hostname === host) ?? []);
    for (const _ of instances.filter(({ host }) => leaving.has(host))) {
      const result = place(spec, offers, siblings);
      if (Array.isArray(result)) return [{ id: spec.id, reasons: result }];
      siblings.push(result);
    }
    return [];
  });
}
