import type { Command } from "commander";
import { deployerFor, reportWhenUp } from "../apps/apply";
import { findApp } from "../apps/find";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption, wholeNumber } from "../command-line";

export function addScale(drover: Command): void {
  drover
    .command("scale")
    .description("Set the number of instances of an app or a pod, and wait until they are healthy.")
    .argument("<app>", "the id of an app or a pod")
    .argument("<instances>", "0 stops it and keeps its definition", wholeNumber)
    .addOption(environmentOption())
    .addOption(timeoutOption())
    .addHelpText("after", examples("scale demo-nginx 3"))
    .action(exitsWith(scale));
}

function scale(name: string, instances: number, options: { environment: string; timeout: number }): Promise<number> {
  return withClusterApi(options.environment, async (cluster) => {
    const service = await findApp(cluster.marathon, name);
    const { id, instances: previous } = service;
    const advice = previous === instances ? undefined : `To undo this, run: drover scale ${id.slice(1)} ${previous}`;
    await deployerFor(cluster, options.timeout).scale(service, instances);
    await reportWhenUp(cluster, [{ id, advice }], options.timeout);
    return 0;
  });
}
