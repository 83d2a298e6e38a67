import { changeApp } from "@drover/lib/marathon/change-app";
import type { Command } from "commander";
import { applyToApp } from "../apps/apply";
import { findApp } from "../apps/find";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";

export function addRestart(drover: Command): void {
  drover
    .command("restart")
    .description("Replace an app's instances in a rolling restart, and wait until they are healthy.")
    .argument("<app>", "the app's id")
    .addOption(environmentOption())
    .addOption(timeoutOption())
    .addHelpText("after", examples("restart demo-nginx"))
    .action(exitsWith(restart));
}

function restart(name: string, options: { environment: string; timeout: number }): Promise<number> {
  return withClusterApi(options.environment, async (cluster) => {
    const { id } = await findApp(cluster.marathon, name);
    return applyToApp(cluster, id, { timeoutSeconds: options.timeout }, () =>
      changeApp(cluster.marathon, id, (force) => cluster.marathon.restartApp(id, force)),
    );
  });
}
