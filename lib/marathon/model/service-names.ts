import { conflictsOf, type NameList, namesLabel, readClaims } from "../../routing/virtual-addresses";
import type { ErrorDetail } from "../types";
import { isHostNetwork } from "./app-definition";
import { appPorts } from "./ports";
import type { Root } from "./root";
import { isPod, type RunSpec } from "./run-spec";

type Claims = ReturnType<typeof readClaims>;

/** Definitions are immutable, and DNS servers read the names often. */
const cache = new WeakMap<RunSpec, Claims>();

function claimsOf(spec: RunSpec): Claims {
  const known = cache.get(spec);
  if (known) return known;
  const ports = isPod(spec) ? spec.pod.containers.flatMap(({ endpoints }) => endpoints) : appPorts(spec);
  const portLabels = ports.map(({ labels }) => labels);
  const claims = readClaims(spec.id, (isPod(spec) ? spec.pod : spec).labels, portLabels);
  cache.set(spec, claims);
  return claims;
}

/** The DNS names of all apps and pods. */
export function nameList({ specs }: Root): NameList {
  const names: NameList["names"] = {};
  for (const spec of specs.values()) {
    for (const { name, address } of claimsOf(spec).claims) {
      if (name === undefined) continue;
      names[name] = { address, workloads: [...new Set([...(names[name]?.workloads ?? []), spec.id])] };
    }
  }
  return { names };
}

/**
 * Why changed definitions cannot have their names. An invalid VIP label is not an error, because earlier releases
 * accepted it; the route controller warns about it.
 */
export function nameProblems(before: Root, after: Root): ErrorDetail[] {
  const specs = [...after.specs.values()];
  const changed = specs.filter((spec) => before.specs.get(spec.id) !== spec);
  const ids = new Set(changed.map(({ id }) => id));
  const conflicts = conflictsOf([...specs.filter(({ id }) => !ids.has(id)), ...changed].map(claimsOf));
  const errors = [
    ...changed.flatMap((spec) => labelErrors(spec).map((message) => `${spec.id}: ${message}`)),
    ...conflicts.filter(({ id }) => ids.has(id)).map(({ id, message }) => `${id}: ${message}`),
  ];
  return errors.length > 0 ? [{ path: "/labels", errors }] : [];
}

function labelErrors(spec: RunSpec): string[] {
  const { labels, networks } = isPod(spec) ? spec.pod : spec;
  if (labels[namesLabel] === undefined) return [];
  // A name covers every port, which on the host's network would include the slave's own.
  if (isHostNetwork(networks)) {
    return [`label ${namesLabel}: it needs a container network; use container/bridge, or give a port a VIP_0 label`];
  }
  return claimsOf(spec).problems.flatMap(({ label, message }) => (label === namesLabel ? [message] : []));
}
