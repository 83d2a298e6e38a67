import { type Confinement, confinementViolations, type HostAccess } from "../../framework/confinement";
import type { AppDefinition, ErrorDetail } from "../types";
import { isPod, type PodSpec, type RunSpec } from "./run-spec";

function appAccess({ container, env, fetch, networks }: AppDefinition): HostAccess {
  const { volumes = [], docker } = container ?? {};
  const external = volumes.flatMap((volume) => ("external" in volume ? volume.external : []));
  return {
    hostPaths: volumes.flatMap((volume) => ("hostPath" in volume ? volume.hostPath : [])),
    blockVolumes: external.map(({ name, options }) => ({
      name,
      options: Object.entries(options).map(([key, value]) => ({ key, value })),
    })),
    drivers: external.map(({ options }) => options["dvdi/driver"] ?? ""),
    networks: networks.flatMap(({ name }) => name ?? []),
    uris: fetch.map(({ uri }) => uri),
    parameters: docker?.parameters,
    imageVariables: docker ? Object.keys(env) : [],
    privileged: docker?.privileged,
  };
}

function podAccess({ pod }: PodSpec): HostAccess {
  return {
    plainInPod: pod.containers.some(({ image }) => image === undefined),
    imageVariables: [pod, ...pod.containers].flatMap(({ environment }) => Object.keys(environment)),
    hostPaths: pod.volumes.flatMap((volume) => ("host" in volume ? volume.host : [])),
    networks: pod.networks.flatMap(({ name }) => name ?? []),
    uris: pod.containers.flatMap(({ artifacts }) => artifacts.map(({ uri }) => uri)),
  };
}

/** Violations of `--confine_tasks`. */
export function confinementProblems(spec: RunSpec, confinement: Confinement | undefined): ErrorDetail[] {
  const errors = confinementViolations(spec.id, isPod(spec) ? podAccess(spec) : appAccess(spec), confinement);
  return errors.length > 0 ? [{ path: "/", errors }] : [];
}
