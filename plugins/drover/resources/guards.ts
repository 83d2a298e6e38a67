import { CoreRoutes } from "../../../operations/quorum/core-routes";
import type { Implementation } from "../server/serve";
import { drainBeforeRemoval } from "./drain";
import { gate } from "./gate";
import { type CheckPoolsArgs, checkPools, poolGuard } from "./pool-guard";
import { coreGuards } from "./quorum-guard";

/** The guards of the quorum and of the slaves for one Pulumi run. */
export function createGuards(): Implementation {
  const routes = new CoreRoutes();
  const { quorumGuard, earlyGuard } = coreGuards(routes);
  return {
    handlers: {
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
