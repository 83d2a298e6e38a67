import { isDeepStrictEqual } from "node:util";
import type { Dial } from "@drover/lib/http/tunnel";
import { shutDownAgent } from "../../../operations/drain/agent-service";
import {
  assertNotLastActiveSlave,
  type DrainArgs,
  drain,
  markAllGone,
  markUnreachableAgentsGone,
} from "../../../operations/drain/drain";
import { MesosOperator } from "../../../operations/drain/mesos-operator";
import { RollingUpdate, rollingPlan, type SlaveProbes } from "../../../operations/drain/rolling-update";
import { SlaveVolumeGuard } from "../../../operations/drain/volume-guard";
import type { Progress } from "../../../operations/progress";
import type { CoreRoutes } from "../../../operations/quorum/core-routes";
import { checkSlaveProxies } from "../../../operations/ready/checks";
import type { SshTarget } from "../../../operations/ssh/connection";
import { withMarathon } from "../../../operations/workloads/marathon";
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

function slaveProbes(dial: Dial, mesos: MesosOperator): SlaveProbes {
  return {
    agents: () => mesos.activeAgents(),
    serves: (slave) =>
      checkSlaveProxies(dial, [slave]).then(
        () => true,
        () => false,
      ),
  };
}

/** Drains a slave, and marks its agent as gone. */
async function decommission(args: DrainArgs & { slave: SshTarget }, mesos: MesosOperator, progress: Progress) {
  const { cluster, slave } = args;
  const drained = await drain(args, progress);
  if (!drained) return markUnreachableAgentsGone(cluster.marathon, mesos, slave);
  if (drained.isAlive) await shutDownAgent(slave, progress);
  await mesos.markGone(drained.agentId);
  progress(`${slave.hostname}: gone from Mesos`);
}

/**
 * Drains its slave when it is deleted, which happens before the slave is. Slaves that are replaced take turns. A slave
 * with persistent volumes is kept, unless the update names it.
 */
export function drainBeforeRemoval(routes: CoreRoutes): ResourceHandler<DrainInputs, object> {
  const volumeGuard = new SlaveVolumeGuard();
  /** Shared by the concurrent deletes of one run, which take turns. */
  let update: RollingUpdate | undefined;
  return {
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
    async remove({ core: ofState, slave, timeoutSeconds }, progress, operation) {
      if (operation?.kind === "update") update ??= new RollingUpdate(rollingPlan(operation.environment));
      const core = routes.with(ofState);
      await withMarathon(core, async (cluster) => {
        const { dial } = cluster.link;
        const mesos = new MesosOperator(dial, core);
        const sources = { mesos, marathon: cluster.marathon, timeoutSeconds, progress };
        const isUpgrade = update?.has(slave);
        try {
          let lost = await volumeGuard.check(sources, slave, operation);
          if (isUpgrade) {
            await update?.waitForTurn(slave, slaveProbes(dial, mesos), progress);
            // The slave took tasks while it waited.
            lost = await volumeGuard.check(sources, slave, operation);
          }
          const staying = update?.plan.slaves.filter((other) => !update?.hasHadTurn(other)) ?? [];
          await assertNotLastActiveSlave(mesos, slave, staying);
          await decommission({ cluster, core, slave, timeoutSeconds, isUpgrade }, mesos, progress);
          await markAllGone(
            mesos,
            lost.flatMap(({ agentId }) => agentId ?? []),
          );
        } catch (error) {
          update?.abortAt(slave);
          throw error;
        }
      });
    },
  };
}
