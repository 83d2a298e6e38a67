import { isDeepStrictEqual } from "node:util";
import { MesosOperator } from "@drover/lib/mesos/operator";
import { withMarathon } from "@drover/lib/remote/marathon";
import type { SshTarget } from "@drover/lib/ssh/connection";
import {
  deletesMembers,
  poolOf,
  type ScaleSetInputs,
  unsupportedChange,
  unsupportedChangeRefusal,
} from "../../../operations/drain/scale-set-change";
import { assertPoolHasNoVolumes } from "../../../operations/drain/volume-guard";
import type { Operation } from "../../../operations/operation";
import type { Progress } from "../../../operations/progress";
import { resourcesOf } from "../../../stacks/cluster-resources";
import { recordedResources } from "../../../stacks/recorded-state";
import type { CoreRoutes } from "../quorum/core-routes";
import type { ResourceHandler } from "../server/resource";
import { unknown } from "../server/values";

/** The cluster whose persistent volumes are checked. */
interface GuardedCluster {
  stack: string;
  core: SshTarget[];
  /** How long Mesos and Marathon may take to answer. */
  timeoutSeconds: number;
}

export interface PoolGuardInputs extends GuardedCluster {
  pool: string;
  scaleSetId: string;
}

export interface CheckPoolsArgs extends GuardedCluster {
  /** The stack's name as the backend knows it. */
  qualifiedStack: string;
  /** The prefixes of the cluster's resource names, the current one first. */
  prefixes: string[];
  /** The scale sets that the program wants, by pool. */
  scaleSets: Record<string, ScaleSetInputs>;
}

export interface CheckPoolsResult {
  /** Why no scale set may be changed; empty when they may. */
  refusal: string;
}

interface RecordedScaleSet {
  urn: string;
  inputs?: ScaleSetInputs;
  /** Already deleted by an interrupted replacement. */
  pendingReplacement?: boolean;
}

/** @throws Error when deleting slaves of the pool could lose persistent volumes without permission */
function checkPool(
  { stack, core, timeoutSeconds }: GuardedCluster,
  pool: string,
  progress: Progress,
  operation?: Operation,
): Promise<void> {
  return withMarathon(core, ({ marathon, link }) => {
    const sources = { marathon, mesos: new MesosOperator(link.dial, core), timeoutSeconds, progress };
    return assertPoolHasNoVolumes(sources, { stack, pool }, operation);
  });
}

/**
 * Checks every recorded scale set that would lose members. The program calls this before it registers its scale sets:
 * `--target` would skip a guard resource, and older states have none.
 */
export async function checkPools(
  args: CheckPoolsArgs,
  progress: Progress,
  operation: Operation,
): Promise<CheckPoolsResult> {
  const recorded = await recordedResources<RecordedScaleSet>(args.qualifiedStack, { showSecrets: true });
  const refusals = await Promise.all(
    resourcesOf(recorded, args.prefixes).map(async ({ urn, inputs, pendingReplacement }) => {
      const pool = poolOf(urn);
      if (!pool || pendingReplacement) return [];
      const change = unsupportedChange(inputs, args.scaleSets[pool]);
      if (change) return [unsupportedChangeRefusal(pool, change)];
      if (inputs?.sku?.capacity === 0 || !deletesMembers(inputs, args.scaleSets[pool])) return [];
      return checkPool(args, pool, progress, operation).then(
        () => [],
        (error: Error) => [error.message],
      );
    }),
  );
  return { refusal: refusals.flat().join("\n") };
}

/** Depends on a scale set, so Pulumi deletes it first: also for `--replace` and a targeted destroy, which the program cannot see. */
export function poolGuard(routes: CoreRoutes): ResourceHandler<PoolGuardInputs, object> {
  return {
    changed: (olds, news) => !isDeepStrictEqual(olds, news),
    replacedBy: ({ scaleSetId }) => (scaleSetId === unknown ? ["scaleSetId"] : []),
    create: async () => ({}),
    update: async () => ({}),
    remove: (olds, progress, operation) =>
      checkPool({ ...olds, core: routes.with(olds.core) }, olds.pool, progress, operation),
  };
}
