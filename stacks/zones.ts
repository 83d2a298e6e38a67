import { invalidSetting } from "./invalid-setting";

/** The zone of all machines in an environment without zones. */
const noZone = "local";

/** The shared volume's replicas, which are on the core machines with the lowest ids. Losing one leaves a majority. */
export const sharedReplicas = 3;

/** Assigns zones round-robin, by a machine's number from 0. */
export function roundRobinZone(zones: readonly string[], number: number): string {
  return zones[number % zones.length] ?? noZone;
}

interface Placed {
  hostname: string;
  zone: string;
}

/**
 * Reports each machine or pool in an unknown zone.
 * @param zones if empty, any zone is accepted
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
  return unknown.map(({ key, zone }) => invalidSetting(key, zone, `it must be one of ${zones.join(", ")}`));
}

/**
 * Reports core machines that are spread less evenly than the zones allow.
 * @param declared if empty, the zones are those of the machines
 * @param core sorted by id
 */
export function zoneImbalanceProblems(declared: readonly string[], core: readonly Placed[]): string[] {
  const zones = declared.length > 0 ? declared : [...new Set(core.map(({ zone }) => zone))];
  const used = (machines: readonly Placed[]) => new Set(machines.map(({ zone }) => zone)).size;
  const share = (machines: readonly Placed[]) => used(machines) < Math.min(machines.length, zones.length);
  if (share(core)) {
    return [
      `drover:core: the machines are in ${used(core)} of ${zones.length} zones; no two may share a zone while another zone is unused`,
    ];
  }
  const most = Math.ceil(core.length / zones.length);
  const full = zones.find((name) => core.filter(({ zone }) => zone === name).length > most);
  if (full) return [`drover:core: more than ${most} machines are in the zone ${full}; spread them evenly`];
  const holders = core.slice(0, sharedReplicas);
  const names = holders.map(({ hostname }) => hostname).join(", ");
  return share(holders)
    ? [
        `drover:core: ${names} have the lowest ids, so they hold the shared volume's replicas; give them different zones`,
      ]
    : [];
}
