import type { Command } from "commander";
import { withDoor } from "../cluster/cluster";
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
  await withDoor(environment, (cluster) => runJob(cluster, name));
  say(`${name} is started; \`drover jobs\` shows how it went`);
  return 0;
}
