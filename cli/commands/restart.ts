import type { Command } from "commander";
import { applyToApp } from "../apps/apply";
import { findApp } from "../apps/find";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";

export function addRestart(drover: Command): void {
  drover
    .command("restart")
    .description("Replace all instances of an app by new ones, a few at a time, and wait for them.")
    .argument("<app>", "its id")
    .addOption(environmentOption())
    .addOption(timeoutOption())
    .addHelpText("after", examples("restart demo-nginx"))
    .action(exitsWith(restart));
}

function restart(name: string, options: { environment: string; timeout: number }): Promise<number> {
  return withClusterApi(options.environment, async (cluster) => {
    const { id } = await findApp(cluster.marathon, name);
    return applyToApp(cluster, id, options.timeout, (force) => cluster.marathon.restartApp(id, force));
  });
}
