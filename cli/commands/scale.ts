import { changeApp } from "@drover/lib/marathon/change-app";
import type { Command } from "commander";
import { applyToApp } from "../apps/apply";
import { findApp } from "../apps/find";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption, wholeNumber } from "../command-line";

export function addScale(drover: Command): void {
  drover
    .command("scale")
    .description("Set an app's number of instances, and wait until they are healthy.")
    .argument("<app>", "the app's id")
    .argument("<instances>", "0 stops the app and keeps its definition", wholeNumber)
    .addOption(environmentOption())
    .addOption(timeoutOption())
    .addHelpText("after", examples("scale demo-nginx 3"))
    .action(exitsWith(scale));
}

function scale(name: string, instances: number, options: { environment: string; timeout: number }): Promise<number> {
  return withClusterApi(options.environment, async (cluster) => {
    const { marathon } = cluster;
    const { id, instances: previous } = await findApp(marathon, name);
    const advice = previous === instances ? undefined : `To undo this, run: drover scale ${id.slice(1)} ${previous}`;
    return applyToApp(cluster, id, { timeoutSeconds: options.timeout, advice }, () =>
      changeApp(marathon, id, ({ force }) => marathon.putApp(id, { instances }, { replace: false, force })),
    );
  });
}
