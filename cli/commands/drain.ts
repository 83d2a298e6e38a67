import type { Command } from "commander";
import { drain } from "../../operations/drain/drain";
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
      "Take a slave out of service, for maintenance: its tasks are healthy elsewhere first, and it gets no others until `undrain`.",
    )
    .argument("<slave>", "its name")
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
    if (drained?.isAlive) say(`\`drover undrain ${hostname}\` brings it back`);
    return drained?.isAlive ? 0 : exitCodes.failed;
  });
}
