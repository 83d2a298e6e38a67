import { blockDrivers, namedVolumesIn } from "../../framework/docker-volumes";
import { isPod, type Unversioned } from "./run-spec";

/** A volume that only one running task may mount. */
interface Claim {
  name: string;
  /** False for a Docker volume without a driver, which can be a block volume or a local one. */
  isCertain: boolean;
}

const claims = new WeakMap<Unversioned, Claim[]>();

/** The volumes that the definition declares as block volumes or as exclusive external volumes. */
export function blockVolumesOf(spec: Unversioned): string[] {
  return claimsOf(spec).flatMap(({ name, isCertain }) => (isCertain ? name : []));
}

/** Whether the definition names a volume that can be a block volume. */
export function mayHaveBlockVolume(spec: Unversioned): boolean {
  return claimsOf(spec).length > 0;
}

/**
 * A volume that keeps a task of `spec` from starting while a task of `other` runs. A volume without a driver is assumed
 * to be a block volume if the other definition says so, or if it belongs to a single-instance app.
 */
export function contestedVolume(spec: Unversioned, other: Unversioned): string | undefined {
  const isSuccessor = spec.id === other.id && spec.instances <= 1;
  const isContested = (mine: Claim): boolean =>
    claimsOf(other).some(({ name, isCertain }) => name === mine.name && (isSuccessor || isCertain || mine.isCertain));
  return claimsOf(spec).find(isContested)?.name;
}

function claimsOf(spec: Unversioned): Claim[] {
  const found = claims.get(spec) ?? findClaims(spec);
  claims.set(spec, found);
  return found;
}

/** Pods have none: their volumes are host paths or directories in the sandbox. */
function findClaims(spec: Unversioned): Claim[] {
  if (isPod(spec) || spec.container === undefined) return [];
  const external = spec.container.volumes
    .flatMap((volume) => ("external" in volume ? volume.external : []))
    .filter(({ shared, options }) => !shared || blockDrivers.includes(options["dvdi/driver"] ?? ""));
  const named = namedVolumesIn(spec.container.docker?.parameters).filter(
    ({ driver }) => driver === undefined || blockDrivers.includes(driver),
  );
  return [
    ...external.map(({ name }) => ({ name: name.toLowerCase(), isCertain: true })),
    ...named.map(({ name, driver }) => ({ name, isCertain: driver !== undefined })),
  ];
}
