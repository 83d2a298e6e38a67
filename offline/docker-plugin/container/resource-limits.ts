import type { HostConfig } from "dockerode";
import type { ContainerInputs } from "../schema/container";

const MB = 1024 * 1024;

/** The inputs that the engine can change on a running container; all of them are always sent together. */
export type ResourceLimits = Pick<
  HostConfig,
  | "CpuPeriod"
  | "CpuQuota"
  | "CpusetCpus"
  | "CpuShares"
  | "Memory"
  | "MemoryReservation"
  | "MemorySwap"
  | "RestartPolicy"
>;

/** Converts resource limits and the restart policy to the engine's format, with sizes in bytes. */
export function resourceLimits(inputs: ContainerInputs): ResourceLimits {
  const withCpus = inputs.cpus !== undefined;
  return {
    CpuPeriod: withCpus ? undefined : inputs.cpuPeriod,
    CpuQuota: withCpus ? undefined : inputs.cpuQuota,
    CpusetCpus: inputs.cpuSet,
    CpuShares: inputs.cpuShares,
    Memory: bytes(inputs.memory),
    MemoryReservation: bytes(inputs.memoryReservation),
    // If omitted, the engine keeps the old limit and rejects more memory than that. -1 means unlimited.
    MemorySwap: inputs.memorySwap === -1 ? -1 : bytes(inputs.memorySwap),
    // An auto-removed container cannot have a restart policy, not even "no".
    RestartPolicy:
      inputs.rm === true ? undefined : { Name: inputs.restart ?? "no", MaximumRetryCount: inputs.maxRetryCount ?? 0 },
  };
}

function bytes(mb: number | undefined): number | undefined {
  return mb === undefined ? undefined : mb * MB;
}
