import { isDeepStrictEqual } from "node:util";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { SlaveVolumeGuard } from "../../../operations/drain/volume-guard";
import { DrainQueue, rollingPlan } from "../drain/drain-queue";
import { removeSlave, type UpdateState } from "../drain/slave-removal";
import { SlaveTargets } from "../drain/slave-targets";
import type { CoreRoutes } from "../quorum/core-routes";
import type { ResourceHandler } from "../server/resource";
import { unknown } from "../server/values";

export interface DrainInputs {
  core: SshTarget[];
  slave: SshTarget;
  /** Changes when the machine is replaced. */
  machineId: string;
  /** How long tasks may take to become healthy elsewhere, or to exit. */
  timeoutSeconds: number;
}

/**
 * Drains its slave when it is deleted, which happens before the slave is. Slaves that are replaced take turns.
 * Persistent volumes move to other slaves, unless the update names the slave for deletion.
 */
export function drainBeforeRemoval(routes: CoreRoutes): ResourceHandler<DrainInputs, object> {
  /** Shared by the concurrent deletes of one run. */
  const run: UpdateState = { routes, volumeGuard: new SlaveVolumeGuard(), targets: new SlaveTargets() };
  return {
    check(_olds, { slave }) {
      // Unknown in a preview.
      if (slave?.hostname) run.targets.set(slave);
      return [];
    },
    // A delete works with the inputs in the state, so all of them are kept current.
    changed: ({ core, slave, machineId, timeoutSeconds }, news) =>
      !isDeepStrictEqual(
        [core, slave, machineId, timeoutSeconds],
        [news.core, news.slave, news.machineId, news.timeoutSeconds],
      ),
    // Replace it while the old machine still exists; once the new id is known, it is too late to drain.
    replacedBy: ({ machineId }) => (machineId === unknown ? ["machineId"] : []),
    create: async () => ({}),
    update: async () => ({}),
    remove(olds, progress, operation) {
      if (operation?.kind === "update") run.rolling ??= new DrainQueue(rollingPlan(operation.environment));
      return removeSlave(run, olds, progress, operation);
    },
  };
}
