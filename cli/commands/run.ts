import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { runJob } from "../jobs/jobs";
import { say } from "../terminal/progress";

export function addRun(drover: Command): void {
  drover
    .command("run")
    .description("Start a job of Chronos now, whatever its schedule says.")
    .argument("<job>", "its name")
    .addOption(environmentOption())
    .addHelpText("after", examples("run backup"))
    .action(exitsWith(run));
}

async function run(name: string, { environment }: { environment: string }): Promise<number> {
  await withClusterApi(environment, (cluster) => runJob(cluster, name));
  say(`${name} is started; \`drover jobs\` shows how it went`);
  return 0;
}
