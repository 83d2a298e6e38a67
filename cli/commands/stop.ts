import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";
import { stopRuns } from "../jobs/runs";
import { say } from "../terminal/progress";

export function addStop(drover: Command): void {
  drover
    .command("stop")
    .description("Stop a job's running and queued runs. They are not retried, and the job keeps its schedule.")
    .argument("<name>", "the job's name")
    .option("--run <id>", "only this run; `drover jobs --json` lists the ids")
    .addOption(timeoutOption(120))
    .addOption(environmentOption())
    .addHelpText("after", examples("stop backup"))
    .action(exitsWith(stop));
}

interface Options {
  environment: string;
  run?: string;
  timeout: number;
}

async function stop(name: string, { environment, run, timeout }: Options): Promise<number> {
  const ids = await withClusterApi(environment, (cluster) => stopRuns(cluster, name, run, timeout));
  say(`Stopped ${ids.length === 1 ? "run" : "runs"} ${ids.join(", ")} of ${name}`);
  return 0;
}
