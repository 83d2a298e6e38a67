import { changeApp } from "@drover/lib/marathon/change-app";
import { restartService } from "@drover/lib/marathon/change-service";
import type { Command } from "commander";
import { reportWhenUp } from "../apps/apply";
import { findApp } from "../apps/find";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";

export function addRestart(drover: Command): void {
  drover
    .command("restart")
    .description("Replace the instances of an app or a pod in a rolling restart, and wait until they are healthy.")
    .argument("<app>", "the id of an app or a pod")
    .addOption(environmentOption())
    .addOption(timeoutOption())
    .addHelpText("after", examples("restart demo-nginx"))
    .action(exitsWith(restart));
}

function restart(name: string, options: { environment: string; timeout: number }): Promise<number> {
  return withClusterApi(options.environment, async (cluster) => {
    const { marathon } = cluster;
    const service = await findApp(marathon, name);
    await changeApp(marathon, service.id, (force) => restartService(marathon, service, force));
    await reportWhenUp(cluster, [service], options.timeout);
    return 0;
  });
}
