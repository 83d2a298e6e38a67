import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { runJob } from "../jobs/jobs";
import { say } from "../terminal/progress";

export function addRun(drover: Command): void {
  drover
    .command("run")
    .description("Start a Chronos job now, regardless of its schedule.")
    .argument("<job>", "the job's name")
    .addOption(environmentOption())
    .addHelpText("after", examples("run backup"))
    .action(exitsWith(run));
}

async function run(name: string, { environment }: { environment: string }): Promise<number> {
  await withClusterApi(environment, (cluster) => runJob(cluster, name));
  say(`Queued a run of ${name}. \`drover jobs\` shows its result, and \`drover logs ${name}\` its output`);
  return 0;
}
