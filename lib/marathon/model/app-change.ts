import { isDeepStrictEqual } from "node:util";
import type { RunSpec, Unversioned } from "./run-spec";

/**
 * Assigns a version to a changed app or pod. Scaling keeps the running tasks up to date; any other change outdates them.
 * @returns `previous` if nothing changed
 */
export function withVersion(spec: Unversioned, previous: RunSpec | undefined, version: string): RunSpec {
  if (previous === undefined) return restarted({ ...spec, version }, version);
  if (!isConfigChange(spec, previous)) {
    if (spec.instances === previous.instances) return previous;
    const lastConfigChangeAt = configVersion(previous);
    return { ...spec, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt } };
  }
  return { ...spec, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: version } };
}

/** Marks the running tasks as outdated without changing the definition. */
export function restarted<T extends RunSpec>(spec: T, version: string): T {
  return { ...spec, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: version } };
}

/** The version of the last configuration change. Tasks started before it are outdated. */
export function configVersion(spec: RunSpec): string {
  return spec.versionInfo?.lastConfigChangeAt ?? spec.version;
}

export function isConfigChange(spec: Unversioned, previous: RunSpec): boolean {
  return !isDeepStrictEqual(configOf(spec), configOf(previous));
}

function configOf(spec: Unversioned): unknown {
  const { version: _version, versionInfo: _info, instances: _instances, ...config } = spec as RunSpec;
  // Earlier releases stored COMMAND checks without this default. Gaining it must not restart their tasks.
  return { ...config, healthChecks: config.healthChecks.map((check) => ({ ipProtocol: "IPv4", ...check })) };
}
