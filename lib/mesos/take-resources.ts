import type { Range, Resource } from "./types";

export interface Taken {
  taken: Resource[];
  left: Resource[];
}

/** The resources of these roles that are not dynamically reserved, revocable, shared, a volume or a special disk. */
export function plainResources(resources: readonly Resource[], acceptedRoles: ReadonlySet<string>): Resource[] {
  return resources.filter(
    (each) =>
      acceptedRoles.has(roleOf(each)) &&
      each.reservation === undefined &&
      (each.reservations ?? []).every(({ type }) => type === "STATIC") &&
      each.revocable === undefined &&
      each.disk === undefined &&
      each.shared === undefined &&
      each.provider_id === undefined,
  );
}

/** Takes an amount of a scalar resource, reserved resources first. Undefined if there is not enough. */
export function takeScalar(resources: readonly Resource[], name: string, amount: number): Taken | undefined {
  const taken: Resource[] = [];
  const left: Resource[] = [];
  let missing = amount;
  for (const each of [...resources].sort(reservedFirst)) {
    const available = each.name === name ? (each.scalar?.value ?? 0) : 0;
    const used = Math.min(available, missing);
    missing = milli(missing - used);
    if (used > 0) taken.push({ ...each, scalar: { value: used } });
    if (used === 0) left.push(each);
    else if (available > used) left.push({ ...each, scalar: { value: milli(available - used) } });
  }
  return missing > 0 ? undefined : { taken, left };
}

/**
 * Takes ports.
 * @param wanted a port, or 0 for any
 * @param random returns numbers from 0 to 1; random ports are unlikely to reuse one that was just released
 * @returns the ports in the requested order; undefined if one is unavailable
 */
export function takePorts(
  resources: readonly Resource[],
  wanted: readonly number[],
  random: () => number,
): (Taken & { ports: number[] }) | undefined {
  let left = [...resources].sort(reservedFirst);
  const taken: Resource[] = [];
  const take = (port: number): boolean => {
    const holder = left.find((each) => each.name === "ports" && rangesOf(each).some((range) => contains(range, port)));
    if (holder === undefined) return false;
    taken.push({ ...holder, ranges: { range: [{ begin: port, end: port }] } });
    left = left.map((each) => (each === holder ? withoutPort(each, port) : each));
    return true;
  };
  const fixed = wanted.filter((port) => port !== 0);
  if (!fixed.every(take)) return undefined;
  const ports: number[] = [];
  for (const port of wanted) {
    const chosen = port || anyPort(left, random);
    if (chosen === undefined || (port === 0 && !take(chosen))) return undefined;
    ports.push(chosen);
  }
  return { ports, taken: joinPorts(taken), left };
}

function anyPort(resources: readonly Resource[], random: () => number): number | undefined {
  const ranges = resources.filter((each) => each.name === "ports").flatMap(rangesOf);
  let index = Math.floor(random() * ranges.reduce((sum, { begin, end }) => sum + end - begin + 1, 0));
  for (const { begin, end } of ranges) {
    if (index <= end - begin) return begin + index;
    index -= end - begin + 1;
  }
  return undefined;
}

/** Mesos requires one ports resource per role. */
function joinPorts(taken: Resource[]): Resource[] {
  const byRole = new Map<string, Resource>();
  for (const each of taken) {
    const before = byRole.get(roleOf(each));
    const range = [...(before ? rangesOf(before) : []), ...rangesOf(each)].sort((a, b) => a.begin - b.begin);
    byRole.set(roleOf(each), { ...each, ranges: { range } });
  }
  return [...byRole.values()];
}

function withoutPort(resource: Resource, port: number): Resource {
  const range = rangesOf(resource).flatMap((each) =>
    contains(each, port)
      ? [
          { begin: each.begin, end: port - 1 },
          { begin: port + 1, end: each.end },
        ].filter(({ begin, end }) => begin <= end)
      : each,
  );
  return { ...resource, ranges: { range } };
}

function contains({ begin, end }: Range, port: number): boolean {
  return begin <= port && port <= end;
}

function rangesOf(resource: Resource): Range[] {
  return resource.ranges?.range ?? [];
}

function roleOf(resource: Resource): string {
  return resource.reservations?.at(-1)?.role ?? resource.role ?? "*";
}

function reservedFirst(a: Resource, b: Resource): number {
  return Number(roleOf(a) === "*") - Number(roleOf(b) === "*");
}

/** Mesos scalars have three decimal places. */
function milli(value: number): number {
  return Math.round(value * 1000) / 1000;
}
