import type { Pod } from "../pod-types";
import type { AppDefinition } from "../types";

/** The fields shared by apps and pods: instance count, placement and upgrade behaviour. */
export type Scheduling = Pick<
  AppDefinition,
  | "id"
  | "version"
  | "versionInfo"
  | "instances"
  | "role"
  | "dependencies"
  | "constraints"
  | "acceptedResourceRoles"
  | "backoffSeconds"
  | "backoffFactor"
  | "maxLaunchDelaySeconds"
  | "upgradeStrategy"
  | "unreachableStrategy"
  | "killSelection"
  | "healthChecks"
  | "readinessChecks"
>;

/** A stored pod. `healthChecks` lists its containers' checks in order. */
export interface PodSpec extends Scheduling {
  pod: Pick<
    Pod,
    "labels" | "user" | "environment" | "secrets" | "containers" | "volumes" | "networks" | "executorResources"
  >;
}

export type RunSpec = AppDefinition | PodSpec;

/** A definition before a deployment assigns its version. */
export type UnversionedApp = Omit<AppDefinition, "version" | "versionInfo">;
export type UnversionedPod = Omit<PodSpec, "version" | "versionInfo">;
export type Unversioned = UnversionedApp | UnversionedPod;

export function isPod(spec: RunSpec): spec is PodSpec;
export function isPod(spec: Unversioned): spec is UnversionedPod;
export function isPod(spec: Unversioned): boolean {
  return "pod" in spec;
}

/** Strips the version, so that the definition can be redeployed. */
export function unversioned(spec: AppDefinition): UnversionedApp;
export function unversioned(spec: RunSpec): Unversioned;
export function unversioned(spec: RunSpec): Unversioned {
  const { version: _version, versionInfo: _info, ...definition } = spec;
  return definition;
}
