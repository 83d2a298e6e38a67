import { isDeepStrictEqual } from "node:util";
import { MesosOperator } from "../drain/mesos-operator";
import { assertPoolHasNoVolumes } from "../drain/volume-guard";
import type { CoreRoutes } from "../quorum/core-routes";
import type { Operation } from "../server/operation";
import type { Progress } from "../server/progress";
import type { ResourceHandler } from "../server/resource";
import { unknown } from "../server/values";
import type { SshTarget } from "../ssh/connection";
import { withMarathon } from "../workloads/marathon";

/** A pool whose slaves the cloud creates and deletes. */
export interface GuardedPool {
  stack: string;
  pool: string;
  core: SshTarget[];
  /** How long Mesos and Marathon may take to answer. */
  timeoutSeconds: number;
}

export interface PoolGuardInputs extends GuardedPool {
  scaleSetId: string;
}

/** @throws Error when deleting slaves of the pool could lose persistent volumes without permission */
export function checkPoolVolumes(
  inputs: GuardedPool,
  routes: CoreRoutes,
  progress: Progress,
  operation?: Operation,
): Promise<void> {
  const core = routes.with(inputs.core);
  return withMarathon(core, ({ marathon, link }) => {
    const sources = {
      marathon,
      mesos: new MesosOperator(link.dial, core),
      timeoutSeconds: inputs.timeoutSeconds,
      progress,
    };
    return assertPoolHasNoVolumes(sources, inputs, operation);
  });
}

/** Depends on a scale set, so Pulumi deletes it before it deletes or replaces the scale set. */
export function poolGuard(routes: CoreRoutes): ResourceHandler<PoolGuardInputs, object> {
  return {
    changed: (olds, news) => !isDeepStrictEqual(olds, news),
    replacedBy: ({ scaleSetId }) => (scaleSetId === unknown ? ["scaleSetId"] : []),
    create: async () => ({}),
    update: async () => ({}),
    remove: (olds, progress, operation) => checkPoolVolumes(olds, routes, progress, operation),
  };
}
