import { backupWarnings, summarizeBackups } from "@drover/lib/backup/status";
import type { SshConnection, SshTarget } from "@drover/lib/ssh/connection";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { queryBackupService } from "../backup/service";
import { RunningCluster } from "../cluster/cluster";
import { allSlaves } from "../cluster/slave";
import { coreTargets, type Login, sshTarget } from "../cluster/ssh-targets";
import { stackEnvironment } from "../pulumi/stack";
import type { Outputs } from "../pulumi/state";
import type { Finding } from "../terminal/format";
import { configurationFindings, slavesBehind } from "./configurations";
import { checkCoreMachines, coreFindings, volumeFinding } from "./core-machines";
import { certificatesFinding, routeFindings } from "./edge";
import { limitsFinding } from "./limits";
import { checkLoadBalancer, loadBalancerFindings } from "./load-balancer";
import { checkPatchStates, patchFindings } from "./patches";
import { serviceFindings } from "./services";
import { vitalsFindings } from "./vitals";
import { driverFindings } from "./volume-drivers";

/** The patch state of the bastion and the slaves. */
async function checkOtherMachines(cluster: RunningCluster, timeoutMs: number) {
  const until = Date.now() + timeoutMs;
  const { name, outputs } = cluster;
  const slaves = (await allSlaves(cluster).catch(() => [])).map((slave) => sshTarget(name, outputs, slave));
  const bastion = coreTargets(name, outputs)[0]?.bastion;
  return checkPatchStates(bastion ? [bastion, ...slaves] : slaves, until);
}

async function slavesWithDrivers(cluster: RunningCluster, environment: Environment): Promise<Login[]> {
  // The driver of an earlier release may have no port. Such a cluster lacks this output.
  const hasPort = cluster.outputs.taskLimits !== undefined && !environment.images.volumes;
  if (!hasPort || cloudFacts(environment).volumes.backend === "none") return [];
  return allSlaves(cluster).catch(() => []);
}

/**
 * Runs all checks concurrently, so that unresponsive parts cost one timeout in total.
 * @param timeoutMs for each machine and service
 */
export async function checkCluster(stack: string, outputs: Outputs, timeoutMs = 2_500): Promise<Finding[]> {
  const cluster = new RunningCluster(stack, outputs, timeoutMs);
  const core = coreTargets(stack, outputs);
  const environment = stackEnvironment(stack);
  // Gluster has no heal status for a single replica.
  const isReplicated = environment.sharedVolume.enabled && core.length > 1;
  const withDrivers = slavesWithDrivers(cluster, environment);
  const checkSlaves = (first: Promise<SshConnection>) => {
    cluster.link.adopt(first);
    return Promise.all([
      first.then(
        async (connection) => driverFindings(stack, await withDrivers, connection, timeoutMs),
        () => [],
      ),
      limitsFinding(cluster, environment.taskLimits.processes, timeoutMs),
    ]);
  };
  const [loadBalancer, services, { machines, volume, inside }, backup, others] = await Promise.all([
    checkLoadBalancer(outputs, timeoutMs),
    serviceFindings(cluster),
    checkCoreMachines(core, isReplicated, timeoutMs, checkSlaves),
    environment.backup && backupFinding(core, timeoutMs),
    // Containers have no kernel of their own.
    cloudFacts(environment).isSingleHost ? [] : checkOtherMachines(cluster, timeoutMs),
  ]);
  const [drivers, limits] = inside;
  const slaves = outputs.machines.filter(({ role }) => role === "slave").map(({ hostname }) => hostname);
  const behind = slavesBehind(machines.map(({ configurations }) => configurations ?? "").join("\n"), slaves);
  return [
    ...loadBalancerFindings(stack, loadBalancer, new Date()),
    // All route controllers have the same certificates.
    ...certificatesFinding(machines.find(({ edge }) => edge)?.edge?.certificates ?? []),
    ...coreFindings(machines),
    ...vitalsFindings(machines),
    ...services,
    ...(services.some(({ what, ok }) => what === "mesos" && ok) ? [limits] : []),
    ...configurationFindings(stack, behind),
    ...routeFindings(machines.flatMap(({ edge }) => edge?.problems ?? [])),
    ...(volume ? [volumeFinding(volume, (address) => cluster.machineName(address))] : []),
    ...drivers,
    ...(backup ? [backup] : []),
    ...patchFindings(stack, [...machines, ...others], new Date()),
  ];
}

/** The last successful backup. Fails if the next one is overdue or failed, or the service does not respond. */
async function backupFinding(core: readonly SshTarget[], timeoutMs: number): Promise<Finding> {
  const what = "backups";
  try {
    const { status } = await queryBackupService(core, timeoutMs);
    const warnings = backupWarnings(status);
    return {
      what,
      ok: warnings.length === 0,
      text: [`${summarizeBackups(status)}${warnings.length ? "." : ""}`, ...warnings].join(" "),
    };
  } catch (error) {
    return { what, ok: false, text: (error as Error).message };
  }
}
