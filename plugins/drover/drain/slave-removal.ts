import { assertNotLastActiveSlave, drain, markAllGone, markUnreachableAgentsGone } from "@drover/lib/drain/drain";
import type { Member } from "@drover/lib/http/tunnel";
import type { MarathonAccess } from "@drover/lib/marathon/client";
import { MesosOperator } from "@drover/lib/mesos/operator";
import { retry } from "@drover/lib/poll";
import { withMarathon } from "@drover/lib/remote/marathon";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { overSsh } from "@drover/lib/volumes/copy";
import type { PersistentVolume } from "@drover/lib/volumes/persistent-inventory";
import { shutDownAgent } from "../../../operations/drain/agent-service";
import type { SlaveVolumeGuard, VolumeSources } from "../../../operations/drain/volume-guard";
import { mayDelete, type Operation } from "../../../operations/operation";
import type { Progress } from "../../../operations/progress";
import { checkSlaveProxies } from "../../../operations/ready/checks";
import { destroyVolumes, evacuateVolumes } from "../../../operations/volumes/evacuate";
import { defaultTargetTimeoutSeconds } from "../../../operations/volumes/move";
import { howToAllow } from "../../../stacks/delete-data";
import type { CoreRoutes } from "../quorum/core-routes";
import type { DrainQueue } from "./drain-queue";
import type { SlaveTargets } from "./slave-targets";

/** What the removals of one Pulumi run share. */
export interface UpdateState {
  routes: CoreRoutes;
  volumeGuard: SlaveVolumeGuard;
  targets: SlaveTargets;
  /** Undefined for a destroy. */
  rolling?: DrainQueue;
}

/** A slave and its cluster, as the state records them. */
export interface RecordedSlave {
  core: SshTarget[];
  slave: SshTarget;
  timeoutSeconds: number;
}

const pollMs = 2_000;

/**
 * Prepares a slave for its deletion or replacement: waits for its turn, moves its persistent volumes and its tasks, and
 * removes its agent from Mesos. An interrupted removal can be repeated.
 * @throws Error, with the slave intact, when data would be lost without permission
 */
export function removeSlave(
  run: UpdateState,
  recorded: RecordedSlave,
  progress: Progress,
  operation?: Operation,
): Promise<void> {
  // The same run may replace core machines, which changes their host keys.
  const routes = () => run.routes.outages.remaining(run.routes.with(recorded.core));
  const remove = (cluster: MarathonAccess) => new SlaveRemoval(run, recorded, cluster, progress, operation).run();
  if (run.rolling?.has(recorded.slave)) run.targets.setWaiting(recorded.slave);
  return withMarathon(run.routes.with(recorded.core), remove, routes).catch((error) => {
    run.rolling?.abortAt(recorded.slave);
    throw error;
  });
}

class SlaveRemoval {
  private readonly mesos: MesosOperator;
  private readonly sources: VolumeSources;
  private readonly isReplacement: boolean;

  constructor(
    private readonly update: UpdateState,
    private readonly recorded: RecordedSlave,
    private readonly cluster: MarathonAccess,
    private readonly progress: Progress,
    private readonly operation: Operation | undefined,
  ) {
    this.mesos = new MesosOperator(cluster.link.dial, this.core);
    this.sources = { mesos: this.mesos, marathon: cluster.marathon, timeoutSeconds: recorded.timeoutSeconds, progress };
    this.isReplacement = update.rolling?.has(recorded.slave) ?? false;
  }

  private get core(): SshTarget[] {
    return this.update.routes.with(this.recorded.core);
  }

  private get slave(): SshTarget {
    return this.viaCurrentBastion(this.recorded.slave);
  }

  async run(): Promise<void> {
    const { rolling, volumeGuard, targets } = this.update;
    const { dial } = this.cluster.link;
    await this.withCore(() => volumeGuard.assertCanEmpty(this.sources, this.slave, this.operation));
    if (this.isReplacement) {
      const agents = () => this.withCore(() => this.mesos.activeAgents());
      const serves = (slave: Member) =>
        checkSlaveProxies(dial, [slave]).then(
          () => true,
          () => false,
        );
      await rolling?.waitForTurn(this.slave, { agents, serves }, this.progress);
    }
    await this.withCore(async () => {
      const staying = rolling?.plan.slaves.filter((other) => !rolling.hasHadTurn(other)) ?? [];
      await assertNotLastActiveSlave(this.mesos, this.slave, staying);
      await targets.inTurn(() => this.moveVolumes());
      await this.decommission();
    });
  }

  /** Runs `work` once a Mesos master responds, and keeps this run from replacing a core machine meanwhile. */
  private async withCore<T>(work: () => Promise<T>): Promise<T> {
    const { outages } = this.update.routes;
    const probe = new MesosOperator(this.cluster.link.dial, this.core, 0);
    const timeoutSeconds = this.update.rolling?.plan.timeoutSeconds ?? this.recorded.timeoutSeconds;
    let hasStarted = false;
    const attempt = () =>
      outages.during(async () => {
        try {
          if (outages.remaining(this.core).length === 0) throw new Error("the core machine is being replaced");
          await probe.assertHasLeader();
        } catch (error) {
          this.progress(`${this.slave.hostname}: waiting for the core: ${(error as Error).message}`);
          throw error;
        }
        hasStarted = true;
        return work();
      });
    const options = { timeoutMs: timeoutSeconds * 1000, intervalMs: pollMs, retryIf: () => !hasStarted };
    return retry(attempt, options).catch((error: Error) => {
      if (hasStarted) throw error;
      throw new Error(
        `cannot delete or recreate ${this.slave.hostname}: no Mesos master responds after ${timeoutSeconds} s (${error.message}). It was not changed. Check the cluster with \`drover status ${this.slave.stack}\` and retry`,
      );
    });
  }

  /** Volumes move before other tasks, which could take their room. After a failure the slave stays in service. */
  private async moveVolumes(): Promise<void> {
    const { cluster, mesos, slave, operation, progress } = this;
    const { volumeGuard, targets, rolling } = this.update;
    const { timeoutSeconds } = this.recorded;
    targets.remove(slave);
    const agent = await mesos.agentOf(slave);
    if (agent) await mesos.deactivate(agent.id);
    try {
      // The slave took tasks while it waited.
      if (!(await volumeGuard.assertCanEmpty(this.sources, slave, operation))) return;
      const active = await mesos.activeAgents();
      const expectsSlave = rolling?.plan.slaves.some(
        ({ address }) => address !== slave.address && !active.has(address),
      );
      const name = `slave:${slave.hostname}` as const;
      const skip = mayDelete(operation, name) ? ({ message }: Error) => progress(message) : undefined;
      await evacuateVolumes(
        {
          ...{ cluster, mesos, timeoutSeconds, progress },
          source: overSsh(slave),
          targets: (waitedMs) => targets.candidates(waitedMs).map((each) => overSsh(this.viaCurrentBastion(each))),
          targetTimeoutSeconds: (expectsSlave && rolling?.plan.timeoutSeconds) || defaultTargetTimeoutSeconds,
        },
        skip,
      ).catch((error: Error) => {
        // Pulumi does not show the provider the slaves that `--target` leaves out.
        const seesNoSlave = targets.candidates(0).length === 0 && active.size > 0;
        const hint = seesNoSlave ? ` With --target, first run \`drover volumes move --from ${slave.hostname}\`.` : "";
        throw new Error(
          `cannot delete or recreate ${slave.hostname}: ${error.message}. The slave was not changed.${hint} ${howToAllow(slave.stack, [name])}`,
        );
      });
    } catch (error) {
      if (agent && !agent.isDeactivated) await mesos.reactivate(agent.id).catch(() => {});
      throw error;
    }
  }

  /** Drains the slave, deletes the volumes that may be deleted, and marks its agent as gone. */
  private async decommission(): Promise<void> {
    const { cluster, mesos, core, slave, progress } = this;
    const { timeoutSeconds } = this.recorded;
    const drained = await drain({ cluster, core, slave, timeoutSeconds, isUpgrade: this.isReplacement }, progress);
    const lost = await this.update.volumeGuard.check(this.sources, slave, this.operation);
    await this.destroyInMarathon(lost);
    if (drained?.isAlive || lost.length > 0) await shutDownAgent(slave, progress, { erasesVolumes: true });
    if (drained) await mesos.markGone(drained.agentId);
    else await markUnreachableAgentsGone(cluster.marathon, mesos, slave);
    await markAllGone(
      mesos,
      lost.flatMap(({ agentId }) => agentId ?? []),
    );
    if (drained) progress(`${slave.hostname}: gone from Mesos`);
  }

  /** An unreachable slave cannot be erased, and its disk may outlive it. Marathon destroys the volumes if they return. */
  private async destroyInMarathon(lost: readonly PersistentVolume[]): Promise<void> {
    if (lost.length === 0) return;
    const { marathon } = this.cluster;
    try {
      const instances = (await marathon.persistentVolumes())?.filter(({ host }) => host === this.slave.address);
      for (const instance of instances ?? []) await destroyVolumes(marathon, instance);
    } catch (error) {
      this.progress(
        `${this.slave.hostname}: cannot release its persistent volumes in Marathon: ${(error as Error).message}`,
      );
    }
  }

  /** The state's route is stale if this run has replaced the bastion. */
  private viaCurrentBastion(slave: SshTarget): SshTarget {
    return slave.bastion ? { ...slave, bastion: this.core[0]?.bastion ?? slave.bastion } : slave;
  }
}
