import { drain } from "@drover/lib/drain/drain";
import { MesosOperator } from "@drover/lib/mesos/operator";
import type { Command } from "commander";
import { startAgent } from "../../operations/drain/agent-service";
import { withCluster } from "../cluster/cluster";
import { findSlave } from "../cluster/slave";
import { coreTargets } from "../cluster/ssh-targets";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { stackEnvironment } from "../pulumi/stack";
import { say } from "../terminal/progress";

export function addDrain(drover: Command): void {
  drover
    .command("drain")
    .description(
      "Take a slave out of service for maintenance. Its tasks move to other slaves first, and it gets no new ones until `drover undrain`.",
    )
    .argument("<slave>", "the slave's name")
    .addOption(environmentOption())
    .addHelpText("after", examples("drain slave-000"))
    .action(exitsWith(drainSlave));
}

function drainSlave(hostname: string, { environment }: { environment: string }): Promise<number> {
  return withCluster(environment, async (cluster) => {
    const slave = await findSlave(cluster, hostname);
    const core = coreTargets(environment, cluster.outputs);
    const { drainTimeoutSeconds: timeoutSeconds } = stackEnvironment(environment);
    const drained = await drain({ cluster, core, slave, timeoutSeconds }, say);
    if (drained?.isAlive) say(`to return it to service, run: drover undrain ${hostname} -e ${environment}`);
    return drained?.isAlive ? 0 : exitCodes.failed;
  });
}

export function addUndrain(drover: Command): void {
  drover
    .command("undrain")
    .description("Return a slave to service after `drover drain` or an interrupted removal.")
    .argument("<slave>", "the slave's name")
    .addOption(environmentOption())
    .addHelpText("after", examples("undrain slave-000"))
    .action(exitsWith(undrain));
}

function undrain(hostname: string, { environment }: { environment: string }): Promise<number> {
  return withCluster(environment, async (cluster) => {
    const slave = await findSlave(cluster, hostname);
    await startAgent(slave);
    const mesos = new MesosOperator(cluster.link.dial, coreTargets(environment, cluster.outputs));
    const agent = await mesos.agentOf(slave);
    if (agent?.isDeactivated) await mesos.reactivate(agent.id);
    say(`${hostname}: ${agent ? "accepts tasks again" : "accepts tasks once its agent has registered"}`);
    return 0;
  });
}
