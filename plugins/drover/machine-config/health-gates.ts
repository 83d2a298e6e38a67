import { assertNotLastActiveSlave, drain } from "@drover/lib/drain/drain";
import { tasksOn } from "@drover/lib/drain/tasks";
import type { Member } from "@drover/lib/http/tunnel";
import { MesosOperator } from "@drover/lib/mesos/operator";
import { retry } from "@drover/lib/poll";
import { connectToMarathon } from "@drover/lib/remote/marathon";
import type { SshTarget } from "@drover/lib/ssh/connection";
import type { Progress } from "../../../operations/progress";
import { type Quorum, quorumProblems } from "../../../operations/quorum/health";
import { waitUntilStable } from "../../../operations/quorum/stability";
import { configuredSize, type Store, stores } from "../../../operations/quorum/stores";
import { checkSlaveProxies } from "../../../operations/ready/checks";
import type { Environment } from "../../../stacks/environment";
import { agentUnit } from "../../../templates/cloud-init/mesos-agent";
import { glusterdUnit } from "../../../templates/storage/glusterd";
import { releaseVolumesCommand } from "../../../templates/storage/release-volumes";
import { type MachineConfigurator, type Plan, UnitFailure } from "./machine";
import type { HealthGate } from "./rollout";

// The machine itself checks that each restarted unit runs. These gates check what only the cluster can tell.

const needsDrain = ({ actions }: Plan): boolean => actions.some(({ method }) => method === "drain");

/** The bastion runs nothing but sshd, and the update itself uses that. */
export const bastionGate: HealthGate = { before: async () => {}, after: async () => {}, close: () => {} };

/**
 * Docker or GlusterFS restarts on a core machine only while the others are healthy without it.
 * @param quorum called for each check, because the routes to other machines become known during the update
 */
export function coreGate(
  machine: MachineConfigurator,
  quorum: () => Required<Pick<Quorum, "members">> & Quorum,
  timeoutSeconds: number,
  progress: Progress,
): HealthGate {
  const isInterrupted = (plan: Plan) =>
    plan.isDrained || needsDrain(plan) || plan.actions.some(({ unit }) => unit === glusterdUnit);
  let size: number | undefined;
  // The members that a resize adds start only after this machine's configuration.
  const running = () => ({ ...quorum(), members: quorum().members.slice(0, size) });
  const waitForQuorum = (excluded?: string) =>
    waitUntilStable(
      () => quorumProblems(running(), excluded),
      timeoutSeconds * 1000,
      (wrong) => progress(`waiting: ${wrong}`),
    );
  return {
    async before(plan) {
      if (!isInterrupted(plan)) return;
      size = await configuredSize(machine.target, stores[0] as Store);
      if (running().members.length > 1) {
        await waitForQuorum(machine.target.hostname).catch(({ message }: Error) => {
          const advice = "If this update also replaces a core machine, run it without the other changes first";
          throw new Error(`restarting its services would lose quorum: ${message}. ${advice}`);
        });
      }
      await machine.markDrained(true);
      // The proxy needs time to leave the load balancer.
      if (needsDrain(plan)) await machine.root("docker stop -t 30 haproxy || true");
    },
    async after(plan) {
      if (!isInterrupted(plan)) return;
      // Not every restart policy starts a container with Docker.
      await machine.root("docker ps -aq --filter label=drover.service | xargs -r docker start");
      await waitForQuorum();
      await machine.markDrained(false);
    },
    close: () => {},
  };
}

export interface SlaveContext {
  environment: Environment;
  core: readonly SshTarget[];
  /** All slaves of the cluster. */
  slaves: readonly Member[];
}

/**
 * A slave is drained if the plan needs that. It works again when its agent has rejoined and its proxy serves.
 * Only the unit that needs the drain restarts. A reboot would take longer, and is left to `drover patch`.
 */
export function slaveGate(
  machine: MachineConfigurator,
  { environment, core, slaves }: SlaveContext,
  progress: Progress,
): HealthGate {
  const slave = machine.target;
  const cluster = connectToMarathon(core);
  const { dial } = cluster.link;
  const mesos = new MesosOperator(dial, core);
  /** An operator has drained it, which the update must not undo. */
  let staysDrained = false;

  const check = async (plan: Plan) => {
    await machine.verify();
    await checkSlaveProxies(dial, [slave]);
    // The agent responds only after it has recovered its tasks.
    await tasksOn(dial, slave);
    const agent = await mesos.agentOf(slave);
    if (!agent) throw new Error("its agent is not registered");
    if (staysDrained) return agent.isDeactivated ? undefined : mesos.deactivate(agent.id);
    if (agent.isDeactivated && (plan.isDrained || needsDrain(plan))) await mesos.reactivate(agent.id);
    else if (agent.isDeactivated) return;
    if (!(await mesos.activeAgents()).has(slave.address)) throw new Error("its agent is not connected to the master");
  };
  const affectsTasks = (plan: Plan) =>
    plan.isUnfinished ||
    plan.isDrained ||
    needsDrain(plan) ||
    plan.actions.some(({ unit }) => taskUnits.includes(unit));

  return {
    async before(plan) {
      // A volume driver that starts without ZooKeeper stops its tasks. An elected master shows that ZooKeeper works.
      if (plan.actions.some(({ unit }) => unit === "volumes.service")) await mesos.agentOf(slave);
      if (!needsDrain(plan)) return;
      staysDrained = !plan.isDrained && (await mesos.agentOf(slave))?.isDeactivated === true;
      await assertNotLastActiveSlave(mesos, slave, slaves);
      if (!staysDrained) await machine.markDrained(true);
      await drain({ cluster, core, slave, timeoutSeconds: environment.drainTimeoutSeconds, isUpgrade: true }, progress);
      await machine.root(releaseVolumesCommand()).catch(({ message }: Error) => {
        progress(`cannot release block volumes: ${message}`);
      });
    },
    async after(plan) {
      if (!affectsTasks(plan)) return;
      const retryIf = (error: Error) => {
        progress(`waiting: ${error.message}`);
        return !(error instanceof UnitFailure);
      };
      await retry(() => check(plan), { timeoutMs: environment.readyTimeoutSeconds * 1000, intervalMs: 300, retryIf });
      if (plan.isDrained || needsDrain(plan)) await machine.markDrained(false);
    },
    close: () => cluster.link.close(),
  };
}

/** The units whose change can cut a slave off from the cluster. */
const taskUnits = [
  agentUnit,
  "haproxy.service",
  "edge.service",
  "drover-host-firewall.service",
  "drover-firewall.service",
];
