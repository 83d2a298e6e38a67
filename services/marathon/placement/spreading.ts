import type { AgentFacts } from "@drover/lib/marathon/model/instance";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { Resource } from "@drover/lib/mesos/types";
import { fieldText } from "./attribute-text";
import { demandOf } from "./demand";

/** An agent that may take an instance, and what it has left. */
export interface Place {
  agent: AgentFacts;
  left: readonly Resource[];
}

/**
 * The places for one more instance, the best first: where the fewest of its kind are, so that a lost machine takes as
 * few as possible; then in the zone with the fewest; then where there is most room.
 * @param placed where the others of its kind are
 */
export function bestFirst<P extends Place>(places: readonly P[], spec: RunSpec, placed: readonly AgentFacts[]): P[] {
  const onHost = countBy(placed, ({ host }) => host);
  const inZone = countBy(placed, zoneOf);
  const { cpus, mem } = demandOf(spec);
  return places
    .map((place) => ({
      place,
      order: [
        onHost.get(place.agent.host) ?? 0,
        inZone.get(zoneOf(place.agent)) ?? 0,
        -Math.min(amount(place, "cpus") / cpus, amount(place, "mem") / mem),
      ],
    }))
    .sort((a, b) => compare(a.order, b.order))
    .map(({ place }) => place);
}

/**
 * The hosts that have fewer of a kind than a place has, or as many in a zone that has fewer.
 * @param zones by host; undefined where it is not known
 */
export function emptierThan(
  { agent }: Place,
  zones: ReadonlyMap<string, string | undefined>,
  placed: readonly AgentFacts[],
): string[] {
  const onHost = countBy(placed, ({ host }) => host);
  const inZone = countBy(placed, zoneOf);
  const load = (host: string, zone = zoneOf(agent)) => [onHost.get(host) ?? 0, inZone.get(zone) ?? 0];
  const here = load(agent.host);
  return [...zones].filter(([host, zone]) => compare(load(host, zone), here) < 0).map(([host]) => host);
}

/** The fault domain, or the attribute that tells it. */
export function zoneOf(agent: AgentFacts): string {
  return `${agent.region}/${fieldText(agent, "@zone") ?? fieldText(agent, "rack")}`;
}

function countBy(agents: readonly AgentFacts[], key: (agent: AgentFacts) => string): Map<string, number> {
  const counts = new Map<string, number>();
  for (const agent of agents) counts.set(key(agent), (counts.get(key(agent)) ?? 0) + 1);
  return counts;
}

function amount({ left }: Place, name: string): number {
  return left.reduce((sum, each) => sum + (each.name === name ? (each.scalar?.value ?? 0) : 0), 0);
}

function compare(a: readonly number[], b: readonly number[]): number {
  const index = a.findIndex((value, at) => value !== b[at]);
  return index === -1 ? 0 : (a[index] ?? 0) < (b[index] ?? 0) ? -1 : 1;
}
