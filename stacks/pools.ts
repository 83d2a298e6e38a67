import { type Subnet, slaveAddress, slaveCapacity, slaveName } from "./addresses";
import type { CloudFacts } from "./clouds/cloud";
import { invalidSetting } from "./invalid-setting";
import type { Configuration } from "./schema";
import { roundRobinZone } from "./zones";

/** A machine as the environment declares it. It depends on its name and number, never on its position in the file. */
export interface PlannedMachine {
  hostname: string;
  role: "core" | "slave";
  address: string;
  zone: string;
}

export interface PlannedSlave extends PlannedMachine {
  role: "slave";
  /** Mesos attributes in addition to `machine` and `zone`. */
  attributes: Readonly<Record<string, string>>;
}

/** A group of identical slaves. */
export interface PlannedPool {
  name: string;
  /** The cloud's name of the machines' size; undefined for the cloud's default. */
  size?: string;
  /** Empty where the cloud's scheduler chooses. */
  zones: readonly string[];
  attributes: Readonly<Record<string, string>>;
  spot: boolean;
  /** The pool's slaves in order. Where the cloud names machines itself, only their count matters. */
  slaves: readonly PlannedSlave[];
}

/** The pool that `drover:slaves` counts. */
export const firstPool = "slave";

type Pools = Configuration["pools"];

/** The configured pools with their sizes. The pool `slave` always exists. */
function counted(slaves: number, pools: Pools): [string, Pools[string] & { number: number }][] {
  const first = pools[firstPool] ?? { first: 0, attributes: {}, spot: false };
  const others = Object.entries(pools).filter(([name]) => name !== firstPool);
  return [
    [firstPool, { ...first, number: slaves }],
    ...others.map(([name, pool]): [string, Pools[string] & { number: number }] => [
      name,
      { ...pool, number: pool.number ?? 0 },
    ]),
  ];
}

/** Reports missing sizes and overlapping slave numbers. */
export function poolProblems(slaves: number, pools: Pools): string[] {
  const problems: string[] = [];
  for (const [name, { number }] of Object.entries(pools)) {
    if (name === firstPool && number !== undefined) {
      problems.push(invalidSetting(`pools.${name}.number`, number, "set the size of this pool with drover:slaves"));
    }
    if (name !== firstPool && number === undefined) {
      problems.push(invalidSetting(`pools.${name}.number`, undefined, "it must be a number"));
    }
  }
  const ranges = counted(slaves, pools)
    .filter(([, { number }]) => number > 0)
    .sort(([, a], [, b]) => a.first - b.first);
  ranges.forEach(([name, { first }], i) => {
    const [before, range] = ranges[i - 1] ?? [];
    if (range && first < range.first + range.number) {
      problems.push(
        invalidSetting(
          `pools.${name}.first`,
          first,
          `the pool ${before} has the numbers ${range.first} to ${range.first + range.number - 1}`,
        ),
      );
    }
  });
  return problems;
}

/** Reports a subnet that is too small for all slaves. */
export function capacityProblems(slaves: number, pools: Pools, subnet: Subnet): string[] {
  const capacity = slaveCapacity(subnet);
  const numbers = counted(slaves, pools).filter(([, { number }]) => number > 0);
  const wanted = Math.max(0, ...numbers.map(([, { first, number }]) => first + number));
  if (wanted <= capacity && capacity >= 0) return [];
  return [
    `drover:network.subnet: ${subnet.cidr} is too small: it has addresses for ${Math.max(0, capacity)} slaves in addition to the core machines, but the environment needs ${wanted}; choose a larger network`,
  ];
}

/**
 * The pools with their slaves. A slave's name, address and zone depend only on its number.
 * @param cloud provides the zones of pools that list none
 */
export function plannedPools(
  { slaves, pools, slave }: Pick<Configuration, "slaves" | "pools" | "slave">,
  cloud: Pick<CloudFacts, "addresses"> & { zones: readonly string[] },
  subnet: Subnet,
): PlannedPool[] {
  return counted(slaves, pools).map(([name, pool]) => {
    const zones = pool.zones ?? cloud.zones;
    const attributes = { ...slave.attributes, ...pool.attributes };
    return {
      name,
      size: pool.size,
      zones,
      attributes,
      spot: pool.spot,
      slaves: Array.from({ length: pool.number }, (_, i) => {
        const hostname = slaveName(pool.first + i);
        return {
          hostname,
          role: "slave" as const,
          address: cloud.addresses?.[hostname] ?? slaveAddress(subnet, pool.first + i),
          zone: roundRobinZone(zones, i),
          attributes,
        };
      }),
    };
  });
}
