import { moveApps, tasksOn } from "@drover/lib/drain/tasks";
import type { Member } from "@drover/lib/http/tunnel";
import type { PodStatus } from "@drover/lib/marathon/pod-types";
import { type AgentEntry, MesosOperator } from "@drover/lib/mesos/operator";
import { poll } from "@drover/lib/poll";
import { describeVolume, readVolumeInventory, volumesOnSlave } from "@drover/lib/volumes/persistent-inventory";
import {
  describeReasons,
  residentWorkloads,
  strandedWorkloads,
  type Workload,
  workloadsOf,
} from "../../operations/placement/relocation";
import { evacuateVolumes, obstacleToMoving } from "../../operations/volumes/evacuate";
import type { RunningCluster } from "../cluster/cluster";
import { moveContext } from "../cluster/move-volumes";
import { coreTargets } from "../cluster/ssh-targets";
import { say } from "../terminal/progress";

/** Empties slaves before a scale-in. Unlike a drain it kills no task that cannot move, and it can be undone. */
export class Evacuation {
  private readonly mesos: MesosOperator;
  private readonly addresses: ReadonlySet<string>;

  constructor(
    private readonly cluster: RunningCluster,
    private readonly slaves: readonly Member[],
  ) {
    this.mesos = new MesosOperator(cluster.link.dial, coreTargets(cluster.name, cluster.outputs));
    this.addresses = new Set(slaves.map(({ address }) => address));
  }

  /** Why the slaves cannot be emptied now. Changes nothing. */
  async problems(): Promise<string[]> {
    const request = { method: "POST", body: { type: "GET_AGENTS" } };
    const [{ get_agents }, workloads, { frameworkId }, present, inventory] = await Promise.all([
      this.cluster.request<{ get_agents: { agents?: AgentEntry[] } }>("mesos", "/api/v1", request),
      this.workloads(),
      this.cluster.marathon.info(),
      this.present(),
      readVolumeInventory(this.mesos, this.cluster.marathon),
    ]);
    // Of all slaves: one that is switched off is not present, and still has its volumes.
    const volumes = this.slaves.flatMap((slave) => {
      const obstacle = obstacleToMoving(inventory, slave);
      const names = volumesOnSlave(inventory, slave).map(describeVolume).join(", ");
      return obstacle ? `the persistent volumes ${names} cannot move: ${obstacle}` : [];
    });
    const resident = residentWorkloads(await this.cluster.marathon.apps(), inventory.instances ?? []);
    const all = [...resident, ...workloads.filter(({ spec }) => !resident.some((each) => each.spec.id === spec.id))];
    const pinned = await Promise.all(
      present.map(async ({ slave }) => {
        const others = (await tasksOn(this.cluster.link.dial, slave)).filter((t) => t.frameworkId !== frameworkId);
        return others.map(({ name }) => `${name} is running on ${slave.hostname}, and only Marathon's tasks can move`);
      }),
    );
    const stranded = strandedWorkloads(get_agents.agents ?? [], all, this.addresses).map(
      ({ id, reasons }) => `${id} cannot move: no other slave ${describeReasons(reasons)}`,
    );
    return [...volumes, ...pinned.flat(), ...stranded];
  }

  /**
   * Moves all persistent volumes and tasks to other slaves. The slaves stay out of service, also after an error, until
   * {@link undo}.
   * @throws Error when a task cannot move, or is not up elsewhere in time
   */
  async run(timeoutSeconds: number): Promise<void> {
    const present = await this.present();
    for (const { agent } of present) await this.mesos.deactivate(agent.id);
    // Checked again now that no further task can arrive.
    const problems = await this.problems();
    if (problems.length > 0) throw new Error(problems.join("; "));
    const moving = (await this.workloads()).filter(({ instances }) =>
      instances.some(({ host }) => this.addresses.has(host)),
    );
    // Volumes go first, because other tasks could take their room.
    for (const { slave, agent } of present) {
      if (agent.volumes.length === 0) continue;
      await evacuateVolumes(await moveContext(this.cluster, slave.address, (address) => !this.addresses.has(address)));
    }
    let reported = "";
    const isEmpty = async () => {
      const tasks = await Promise.all(
        present.map(async ({ slave, agent }) => {
          await moveApps(this.cluster.marathon, agent.id);
          return (await tasksOn(this.cluster.link.dial, slave)).map(({ name }) => `${name} to leave ${slave.hostname}`);
        }),
      );
      const waiting = [...new Set(tasks.flat()), ...this.notRecovered(moving, await this.workloads())].join(", ");
      if (waiting !== "" && waiting !== reported) say(`${this.cluster.name}: waiting for ${waiting}`);
      reported = waiting;
      return waiting === "";
    };
    if (!(await poll(isEmpty, { timeoutMs: timeoutSeconds * 1000, intervalMs: 1_000 }))) {
      throw new Error(`still waiting for ${reported} after ${timeoutSeconds} s (drover:drainTimeoutSeconds)`);
    }
  }

  /** Puts the slaves that Mesos still has back into service. */
  async undo(): Promise<void> {
    for (const { agent } of await this.present()) if (agent.isDeactivated) await this.mesos.reactivate(agent.id);
  }

  /** An empty slave is not enough: an upgrade strategy may stop the old task before the new one works. */
  private notRecovered(before: readonly Workload[], now: readonly Workload[]): string[] {
    return before.flatMap(({ spec: { id }, instances }) => {
      const current = now.find(({ spec }) => spec.id === id);
      const needed = Math.min(instances.filter(({ isUp }) => isUp).length, current?.spec.instances ?? 0);
      const up = current?.instances.filter(({ isUp, host }) => isUp && !this.addresses.has(host)).length ?? 0;
      return up < needed ? [`${id} to be healthy on other slaves`] : [];
    });
  }

  private async workloads(): Promise<Workload[]> {
    const { marathon } = this.cluster;
    const [apps, pods] = await Promise.all([
      marathon.apps(["apps.tasks"]),
      marathon.call<PodStatus[]>("GET", "/v2/pods/::status"),
    ]);
    return workloadsOf(apps, pods);
  }

  /** An interrupted scale-in may have removed some already. */
  private async present() {
    const all = await Promise.all(
      this.slaves.map(async (slave) => ({ slave, agent: await this.mesos.agentOf(slave) })),
    );
    return all.flatMap(({ slave, agent }) => (agent ? [{ slave, agent }] : []));
  }
}
