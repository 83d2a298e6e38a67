import type { JobStatus } from "@drover/lib/chronos/job-status";
import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { withJob } from "../jobs/jobs";
import { jobCommand } from "../jobs/runs";
import { say } from "../terminal/progress";

export function addDisable(drover: Command): void {
  drover
    .command("disable")
    .description(
      "Keep a job from starting runs, until it is enabled or deployed again. A run that has started continues.",
    )
    .argument("<job>", "the job's name")
    .addOption(environmentOption())
    .addHelpText("after", examples("disable backup"))
    .action(exitsWith(disable));
}

export function addEnable(drover: Command): void {
  drover
    .command("enable")
    .description("Let a disabled job run again. The starts that it missed are skipped.")
    .argument("<job>", "the job's name")
    .addOption(environmentOption())
    .addHelpText("after", examples("enable backup"))
    .action(exitsWith(enable));
}

async function disable(name: string, { environment }: { environment: string }): Promise<number> {
  const { current } = await setDisabled(environment, name, true);
  const isRunning = current.some(({ state }) => state !== "queued");
  say(`Disabled ${name}${isRunning ? `. It is still running; to stop it, run: ${jobCommand("stop", name)}` : ""}`);
  return 0;
}

async function enable(name: string, { environment }: { environment: string }): Promise<number> {
  const { nextRun, schedule } = await setDisabled(environment, name, false);
  const next = nextRun ? `. Its next run is at ${nextRun}` : schedule && ". Its schedule has no starts left";
  say(`Enabled ${name}${next}`);
  return 0;
}

function setDisabled(environment: string, name: string, disabled: boolean): Promise<JobStatus> {
  return withClusterApi(environment, (cluster) =>
    withJob(cluster, name, async (chronos) => {
      await chronos.setDisabled(name, disabled);
      return chronos.status(name);
    }),
  );
}
