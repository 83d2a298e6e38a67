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

/** Resource limits and restart policy in the words of the engine's API, in bytes. */
export function resourceLimits(inputs: ContainerInputs): ResourceLimits {
  const withCpus = inputs.cpus !== undefined;
  return {
    CpuPeriod: withCpus ? undefined : inputs.cpuPeriod,
    CpuQuota: withCpus ? undefined : inputs.cpuQuota,
    CpusetCpus: inputs.cpuSet,
    CpuShares: inputs.cpuShares,
    Memory: bytes(inputs.memory),
    MemoryReservation: bytes(inputs.memoryReservation),
    // Left out, the engine keeps an old limit and refuses memory beyond it. -1 is no limit.
    MemorySwap: inputs.memorySwap === -1 ? -1 : bytes(inputs.memorySwap),
    // A container that removes itself cannot have one, not even "no".
    RestartPolicy:
      inputs.rm === true ? undefined : { Name: inputs.restart ?? "no", MaximumRetryCount: inputs.maxRetryCount ?? 0 },
  };
}

function bytes(mb: number | undefined): number | undefined {
  return mb === undefined ? undefined : mb * MB;
}
