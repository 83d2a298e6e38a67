import { endpointsOf } from "../model/pod-request";
import { appPorts } from "../model/ports";
import { isPod, type PodSpec, type RunSpec } from "../model/run-spec";
import type { Resources } from "../pod-types";

/** The resources that one instance needs. Sizes are in MB. */
export interface Demand {
  cpus: number;
  mem: number;
  disk: number;
  gpus: number;
  /** Host ports by port index: 0 for a dynamic port, undefined for none. */
  ports: (number | undefined)[];
}

export function demandOf(spec: RunSpec): Demand {
  if (!isPod(spec)) {
    const { cpus, mem, disk, gpus } = spec;
    return { cpus, mem, disk, gpus, ports: appPorts(spec).map((port) => port.hostPort) };
  }
  const { containers } = spec.pod;
  const all = [executorDemand(spec), ...containers.map(({ resources }) => resources)];
  const sum = (name: "cpus" | "mem" | "disk" | "gpus") =>
    Math.round(all.reduce((total, resources) => total + resources[name], 0) * 1000) / 1000;
  return {
    ...{ cpus: sum("cpus"), mem: sum("mem"), disk: sum("disk"), gpus: sum("gpus") },
    ports: endpointsOf(spec.pod).map(({ hostPort }) => hostPort),
  };
}

/** The resources of a pod's executor. Mesos rejects an executor without disk space. */
export function executorDemand({ pod }: PodSpec): Resources {
  const { executorResources } = pod;
  return { ...executorResources, disk: Math.max(1, executorResources.disk) };
}
