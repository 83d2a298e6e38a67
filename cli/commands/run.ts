import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";
import { runJob } from "../jobs/jobs";
import { awaitRun, jobCommand } from "../jobs/runs";
import { printer } from "../logs/workload-log";
import { say } from "../terminal/progress";

export function addRun(drover: Command): void {
  drover
    .command("run")
    .description(
      "Start a Chronos job now, regardless of its schedule. " +
        "With --wait, the exit code is the run's, or 1 if it was stopped, timed out or failed without one.",
    )
    .argument("<job>", "the job's name")
    .option("-w, --wait", "print the run's output until it ends, including its retries")
    .addOption(timeoutOption(3600, "how long to wait; the run continues").implies({ wait: true }))
    .addOption(environmentOption())
    .addHelpText("after", examples("run backup", "run migrate --wait"))
    .action(exitsWith(run));
}

interface Options {
  environment: string;
  wait?: boolean;
  timeout: number;
}

function run(name: string, { environment, wait, timeout }: Options): Promise<number> {
  return withClusterApi(environment, async (cluster) => {
    const id = await runJob(cluster, name);
    // The Chronos of an earlier release names a run only when it launches it.
    const queued = `Queued a run of ${name}${/^\d+$/.test(id) ? ` (id ${id})` : ""}`;
    if (!wait) {
      say(`${queued}. \`drover jobs\` shows its result, and \`${jobCommand("logs", name, "-f")}\` its output`);
      return 0;
    }
    say(queued);
    // A reader that closes the pipe, such as `head`, must not turn the result into a success or a crash.
    process.stdout.on("error", () => {});
    return awaitRun(cluster, name, id, timeout, printer());
  });
}
