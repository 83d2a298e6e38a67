import { CoreRoutes } from "../quorum/core-routes";
import type { Implementation } from "../server/serve";
import { drainBeforeRemoval } from "./drain";
import { gate } from "./gate";
import { configHandlers } from "./machine-config";
import { type CheckPoolsArgs, checkPools, poolGuard } from "./pool-guard";
import { coreGuards } from "./quorum-guard";

/** The resources that change machines in turns, for one Pulumi run. */
export function rollingResources(): Implementation {
  const routes = new CoreRoutes();
  const { quorumGuard, earlyGuard } = coreGuards(routes);
  const { machineConfig, poolConfig } = configHandlers(routes);
  return {
    handlers: {
      "drover:index:MachineConfig": machineConfig,
      "drover:index:PoolConfig": poolConfig,
      "drover:index:Gate": gate(routes),
      "drover:index:QuorumGuard": quorumGuard,
      "drover:index:EarlyGuard": earlyGuard,
      "drover:index:Drain": drainBeforeRemoval(routes),
      "drover:index:PoolGuard": poolGuard(routes),
    },
    functions: {
      "drover:index:checkPools": (args, progress, operation) => checkPools(args as CheckPoolsArgs, progress, operation),
    },
  };
}
