import type { Command } from "commander";
import { pushToRegistry } from "../apps/push";
import { withCluster } from "../cluster/cluster";
import { environmentOption, examples } from "../command-line";

export function addPush(drover: Command): void {
  drover
    .command("push")
    .description("Push an image to the cluster's registry, and print its name and digest for use in a definition.")
    .argument("<image>", "a local Docker image, or a folder with a Dockerfile to build")
    .addOption(environmentOption())
    .addHelpText("after", examples("push ./web", "push web:2 -e ci"))
    .action(push);
}

async function push(path: string, { environment }: { environment: string }): Promise<void> {
  process.stdout.write(`${await withCluster(environment, (cluster) => pushToRegistry(cluster, path))}\n`);
}
