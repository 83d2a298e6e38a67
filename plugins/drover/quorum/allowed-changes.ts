import type { Member } from "@drover/lib/http/tunnel";

/** A core machine with ZooKeeper's server id. */
export interface CoreMember extends Member {
  id: number;
}

const describe = ({ hostname, id, address }: CoreMember) => `${hostname} (id ${id}, ${address})`;

/**
 * Why a running cluster cannot change from one set of core machines to another; undefined when it can.
 * @param before sorted by id, as is `after`
 */
export function membershipProblem(before: readonly CoreMember[], after: readonly CoreMember[]): string | undefined {
  for (const [i, member] of before.entries()) {
    const other = after[i];
    if (other && describe(other) !== describe(member)) {
      return `${describe(other)} would replace ${describe(member)}. Only the core machines with the highest ids can be added or removed: the first ones hold the shared volume, and other machines find the cluster through them during the change. Revert drover:core. To recreate that machine, run \`drover replace ${member.hostname}\``;
    }
  }
  return undefined;
}

/** Why an existing cluster cannot take a value of `drover:internalAuth`; undefined when it can. */
export function authChangeProblem(before: boolean, wanted: boolean): string | undefined {
  if (before === wanted) return undefined;
  return `this cluster was created ${before ? "with" : "without"} internal authentication, which cannot be changed: Mesos does not let a framework with tasks gain or lose its principal. Set drover:internalAuth to ${before}, or move to a new cluster with \`drover backup\` and \`drover restore\``;
}
