import type { Member } from "../ready/checks";

/** A core machine with ZooKeeper's server id. */
export interface CoreMember extends Member {
  id: number;
}

const told = ({ hostname, id, address }: CoreMember) => `${hostname} (id ${id}, ${address})`;

/**
 * Why a running cluster cannot go from one set of core machines to another; undefined when it can.
 * @param before in the order of their ids, as is `after`
 */
export function membershipProblem(before: readonly CoreMember[], after: readonly CoreMember[]): string | undefined {
  for (const [i, member] of before.entries()) {
    const other = after[i];
    if (other && told(other) !== told(member)) {
      return `${told(other)} would take the place of ${told(member)}. Only the core machines with the highest ids can come or go: the first ones hold the shared volume, and are how all others find the cluster meanwhile. Put drover:core back; \`drover replace ${member.hostname}\` makes that machine anew`;
    }
  }
  return undefined;
}

/** Why a cluster that is there cannot have `drover:internalAuth` as it is wanted; undefined when it can. */
export function authChangeProblem(before: boolean, wanted: boolean): string | undefined {
  if (before === wanted) return undefined;
  return `this cluster was made ${before ? "with" : "without"} passwords inside, and that cannot change: Mesos lets no framework that has tasks get or lose its name. Set drover:internalAuth to ${before}, or make another cluster and move there with \`drover backup\` and \`drover restore\``;
}
