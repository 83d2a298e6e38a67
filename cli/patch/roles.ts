import { assertNotLastActiveSlave, drain } from "@drover/lib/drain/drain";
import { get, type Member } from "@drover/lib/http/tunnel";
import type { MarathonAccess } from "@drover/lib/marathon/client";
import { MesosOperator } from "@drover/lib/mesos/operator";
import type { SshTarget } from "@drover/lib/ssh/connection";
import type { Progress } from "../../operations/progress";
import { type Quorum, quorumProblems } from "../../operations/quorum/health";
import { waitUntilStable } from "../../operations/quorum/stability";
import { checkSlaveServices, marathonLeader, probeTimeoutMs } from "../../operations/ready/checks";
import { loadBalancerPolicy } from "../../templates/haproxy/settings";
import { releaseTimeoutSeconds, releaseVolumesCommand } from "../../templates/storage/release-volumes";
import { type Maintenance, rootShell } from "./machine";

/** The running cluster whose machines are patched. */
export interface PatchContext extends Quorum {
  cluster: MarathonAccess;
  readyTimeoutSeconds: number;
  drainTimeoutSeconds: number;
  progress: Progress;
}

const problemsOf = (check: Promise<unknown>): Promise<string[]> =>
  check.then(
    () => [],
    (error: Error) => [error.message],
  );

/** Waits until a check passes three times in a row. */
function healthGate(context: PatchContext, { hostname }: Member, check: () => Promise<string[]>): Promise<void> {
  let previous = "";
  return waitUntilStable(check, context.readyTimeoutSeconds * 1000, (problems) => {
    if (problems !== previous) context.progress(`${hostname}: waiting: ${problems}`);
    previous = problems;
  });
}

/** The proxy needs time to leave the load balancer. Bricks that close their connections spare clients a timeout. */
const stopCoreServices = `docker stop -t 30 haproxy
systemctl stop glusterd
pkill -x glusterfsd`;

/** Not every restart policy starts a container after a reboot. */
const startCoreServices = "docker ps -aq --filter label=drover.service | xargs -r docker start";

/** A core machine goes down only while the others are healthy without it. */
export function coreMaintenance(context: PatchContext, machine: SshTarget): Maintenance {
  const { dial } = context.cluster.link;
  const proxyServes = async () => {
    const { status } = await get(
      dial,
      machine.address,
      loadBalancerPolicy.ports.http,
      loadBalancerPolicy.probePath,
      probeTimeoutMs(),
    );
    if (status !== 200) throw new Error(`the ingress proxy on ${machine.hostname} returns HTTP ${status}`);
  };
  const waitForOthers = async () => {
    if (context.core.length > 1) await healthGate(context, machine, () => quorumProblems(context, machine.hostname));
  };
  return {
    isInService: async () => true,
    // An upgrade of keepalived restarts it, which moves the public address to another core machine.
    beforeUpgrade: waitForOthers,
    takeOut: waitForOthers,
    beforeReboot: stopCoreServices,
    async putBack() {
      await rootShell(machine)(startCoreServices, context.readyTimeoutSeconds * 1000);
      await healthGate(context, machine, async () => [
        ...(await quorumProblems(context)),
        ...(await problemsOf(marathonLeader(dial, context.core))),
        ...(await problemsOf(proxyServes())),
      ]);
    },
  };
}

/**
 * A slave is drained first, and accepts tasks again once its agent and proxy work.
 * @param slaves all slaves of the cluster
 */
export function slaveMaintenance(context: PatchContext, slave: SshTarget, slaves: readonly Member[]): Maintenance {
  const { cluster, core, drainTimeoutSeconds: timeoutSeconds } = context;
  const mesos = new MesosOperator(cluster.link.dial, core);
  const activate = async () => {
    await checkSlaveServices(cluster.link.dial, [slave]);
    const agent = await mesos.agentOf(slave);
    if (agent?.isDeactivated) await mesos.reactivate(agent.id);
    if (!(await mesos.activeAgents()).has(slave.address)) throw new Error("its agent is not active");
  };
  return {
    isInService: async () => !(await mesos.agentOf(slave))?.isDeactivated,
    async takeOut() {
      await assertNotLastActiveSlave(mesos, slave, slaves);
      await drain({ cluster, core, slave, timeoutSeconds, isUpgrade: true }, context.progress);
      // Not part of the reboot, whose timeout a slow detach would use up.
      await rootShell(slave)(releaseVolumesCommand(), (releaseTimeoutSeconds + 5) * 1000).catch(({ message }: Error) =>
        context.progress(`${slave.hostname}: cannot release block volumes: ${message}`),
      );
    },
    putBack: () => healthGate(context, slave, () => problemsOf(activate())),
  };
}

/** The bastion serves no users, so it needs no preparation. */
export const bastionMaintenance: Maintenance = {
  isInService: async () => false,
  takeOut: async () => {},
  putBack: async () => {},
};
