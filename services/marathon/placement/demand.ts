import { endpointsOf } from "@drover/lib/marathon/model/pod-request";
import { appPorts } from "@drover/lib/marathon/model/ports";
import { isPod, type PodSpec, type RunSpec } from "@drover/lib/marathon/model/run-spec";
import type { Resources } from "@drover/lib/marathon/pod-types";

/** What one instance takes of an agent. Sizes are in MB. */
export interface Demand {
  cpus: number;
  mem: number;
  disk: number;
  gpus: number;
  /** By index of its ports: the port wanted on the agent, 0 for any, undefined for none. */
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

/** What the executor of a pod takes. Mesos accepts none without disk space. */
export function executorDemand({ pod }: PodSpec): Resources {
  const { executorResources } = pod;
  return { ...executorResources, disk: Math.max(1, executorResources.disk) };
}
