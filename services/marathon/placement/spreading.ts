import type { AgentProperties } from "@drover/lib/marathon/model/instance";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import { fieldText } from "@drover/lib/marathon/placement/attribute-text";
import { demandOf } from "@drover/lib/marathon/placement/demand";
import type { Resource } from "@drover/lib/mesos/types";

/** An agent that may take an instance, with its remaining resources. */
export interface Candidate {
  agent: AgentProperties;
  left: readonly Resource[];
}

/**
 * Ranks candidates by fewest instances on the host, to limit the impact of a failure; then by fewest in the zone; then
 * by most free capacity.
 * @param placed the agents of the app's other instances
 */
export function rankCandidates<P extends Candidate>(
  candidates: readonly P[],
  spec: RunSpec,
  placed: readonly AgentProperties[],
): P[] {
  const onHost = countBy(placed, ({ host }) => host);
  const inZone = countBy(placed, zoneOf);
  const { cpus, mem } = demandOf(spec);
  return candidates
    .map((candidate) => ({
      candidate,
      order: [
        onHost.get(candidate.agent.host) ?? 0,
        inZone.get(zoneOf(candidate.agent)) ?? 0,
        -Math.min(amount(candidate, "cpus") / cpus, amount(candidate, "mem") / mem),
      ],
    }))
    .sort((a, b) => compare(a.order, b.order))
    .map(({ candidate }) => candidate);
}

/**
 * The hosts that have fewer instances than the candidate, or equally many in a zone with fewer.
 * @param zones by host; undefined if unknown
 */
export function lessLoadedThan(
  { agent }: Candidate,
  zones: ReadonlyMap<string, string | undefined>,
  placed: readonly AgentProperties[],
): string[] {
  const onHost = countBy(placed, ({ host }) => host);
  const inZone = countBy(placed, zoneOf);
  const load = (host: string, zone = zoneOf(agent)) => [onHost.get(host) ?? 0, inZone.get(zone) ?? 0];
  const here = load(agent.host);
  return [...zones].filter(([host, zone]) => compare(load(host, zone), here) < 0).map(([host]) => host);
}

/** The agent's fault domain, or else its `zone` or `rack` attribute. */
export function zoneOf(agent: AgentProperties): string {
  return `${agent.region}/${fieldText(agent, "@zone") ?? fieldText(agent, "rack")}`;
}

function countBy(agents: readonly AgentProperties[], key: (agent: AgentProperties) => string): Map<string, number> {
  const counts = new Map<string, number>();
  for (const agent of agents) counts.set(key(agent), (counts.get(key(agent)) ?? 0) + 1);
  return counts;
}

function amount({ left }: Candidate, name: string): number {
  return left.reduce((sum, each) => sum + (each.name === name ? (each.scalar?.value ?? 0) : 0), 0);
}

function compare(a: readonly number[], b: readonly number[]): number {
  const index = a.findIndex((value, at) => value !== b[at]);
  return index === -1 ? 0 : (a[index] ?? 0) < (b[index] ?? 0) ? -1 : 1;
}
