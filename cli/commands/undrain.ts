import type { Command } from "commander";
import { startAgent } from "../../operations/drain/agent-service";
import { MesosOperator } from "../../operations/drain/mesos-operator";
import { withCluster } from "../cluster/cluster";
import { findSlave } from "../cluster/slave";
import { coreTargets } from "../cluster/ssh-targets";
import { environmentOption, examples, exitsWith } from "../command-line";
import { say } from "../terminal/progress";

export function addUndrain(drover: Command): void {
  drover
    .command("undrain")
    .description("Bring a slave back into service after `drain`, or after a removal that was cut off.")
    .argument("<slave>", "its name")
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
    say(`${hostname}: ${agent ? "gets tasks again" : "gets tasks as soon as its agent has registered"}`);
    return 0;
  });
}
