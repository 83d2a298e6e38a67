import { isDeepStrictEqual } from "node:util";
import { drain } from "../drain/drain";
import { leave } from "../drain/leave";
import { refuseToLoseVolumes, replacedMachineVariable } from "../drain/local-volumes";
import { MesosOperator } from "../drain/mesos-operator";
import { knownCore } from "../quorum/this-update";
import type { ResourceHandler } from "../server/resource";
import { unknown } from "../server/values";
import type { SshTarget } from "../ssh/connection";
import { withMarathon } from "../workloads/marathon";
import { currentRollingUpdate } from "./rolling-update";

export interface DrainInputs {
  core: SshTarget[];
  slave: SshTarget;
  /** Changes when the machine was made again. */
  machineId: string;
  /** How long tasks may take to be healthy elsewhere, or to end by themselves. */
  timeoutSeconds: number;
}

/**
 * Does nothing until it is removed, which is before its slave: then it empties the slave, and Mesos forgets it. A slave
 * that is made again is emptied, too, once it is its turn. One with persistent volumes stays unless their loss was asked for.
 */
export const drainBeforeRemoval: ResourceHandler<DrainInputs, object> = {
  // The state names what a removal is done with.
  changed: ({ core, slave, machineId, timeoutSeconds }, news) =>
    !isDeepStrictEqual(
      [core, slave, machineId, timeoutSeconds],
      [news.core, news.slave, news.machineId, news.timeoutSeconds],
    ),
  // Asked while the machine is still there, for what has to go before it. Once there is a new one, it is too late.
  replacedBy: ({ machineId }) => (machineId === unknown ? ["machineId"] : []),
  create: async () => ({}),
  update: async () => ({}),
  async remove({ core: ofState, slave, timeoutSeconds }, progress) {
    const core = knownCore(ofState);
    await withMarathon(core, async (cluster) => {
      const mesos = new MesosOperator(cluster.link.dial, core);
      const update = currentRollingUpdate();
      const mayLoseVolumes =
        !update || update.plan.confirmRemoval || process.env[replacedMachineVariable] === slave.hostname;
      // Before its turn: others would wait for the return of a slave that has never left.
      if (!mayLoseVolumes) await refuseToLoseVolumes(cluster.link.dial, mesos, slave);
      if (update?.has(slave)) await update.turn(slave, () => mesos.activeAgents(), progress);
      const drained = await drain({ cluster, core, slave, timeoutSeconds }, progress);
      if (!drained) return;
      if (drained.isAlive) await leave(slave, progress);
      await mesos.markGone(drained.agentId);
      progress(`${slave.hostname}: gone from Mesos`);
    });
  },
};
