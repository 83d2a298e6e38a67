import { refused } from "./refused";

/** The zone of all machines where there are no zones. */
const noZone = "local";

/** So many core machines, those with the lowest ids, hold a copy of the shared volume: without one, a majority is left. */
export const sharedCopies = 3;

/** The zone of a machine that names none: one after the other, by its number from 0. */
export function zoneByTurn(zones: readonly string[], number: number): string {
  return zones[number % zones.length] ?? noZone;
}

interface Placed {
  hostname: string;
  zone: string;
}

/**
 * A line for each machine or pool in a zone that does not exist.
 * @param zones none: machines may name any
 */
export function unknownZones(
  zones: readonly string[],
  core: readonly Placed[],
  pools: readonly { name: string; zones: readonly string[] }[],
): string[] {
  if (zones.length === 0) return [];
  const unknown = [
    ...core.map(({ hostname, zone }) => ({ key: `core.${hostname}.zone`, zone })),
    ...pools.flatMap((pool) => pool.zones.map((zone) => ({ key: `pools.${pool.name}.zones`, zone }))),
  ].filter(({ zone }) => !zones.includes(zone));
  return unknown.map(({ key, zone }) => refused(key, zone, `it must be: one of ${zones.join(", ")}`));
}

/**
 * Reports core machines that are spread so unevenly that one lost zone takes more of them than it must.
 * @param declared none: the zones are those that the machines name
 * @param core in the order of their ids
 */
export function crowdedZones(declared: readonly string[], core: readonly Placed[]): string[] {
  const zones = declared.length > 0 ? declared : [...new Set(core.map(({ zone }) => zone))];
  const used = (machines: readonly Placed[]) => new Set(machines.map(({ zone }) => zone)).size;
  const share = (machines: readonly Placed[]) => used(machines) < Math.min(machines.length, zones.length);
  if (share(core)) {
    return [
      `drover:core: the machines are in ${used(core)} of ${zones.length} zones; no two may share one as long as another is free`,
    ];
  }
  const most = Math.ceil(core.length / zones.length);
  const full = zones.find((name) => core.filter(({ zone }) => zone === name).length > most);
  if (full) return [`drover:core: more than ${most} machines are in the zone ${full}; spread them evenly`];
  const holders = core.slice(0, sharedCopies);
  const names = holders.map(({ hostname }) => hostname).join(", ");
  return share(holders)
    ? [`drover:core: ${names} have the lowest ids, and so the shared volume's copies; give them different zones`]
    : [];
}
