import type { Command } from "commander";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith } from "../command-line";
import { allJobs, currentState, lastRun, problemsOf } from "../jobs/jobs";
import { renderTable } from "../terminal/format";

export function addJobs(drover: Command): void {
  drover
    .command("jobs")
    .description("List Chronos jobs with their state, last result, schedule, and what keeps them from working.")
    .addOption(environmentOption())
    .option("--json", "print JSON")
    .addHelpText("after", examples("jobs", "jobs -e ci --json"))
    .action(exitsWith(jobs));
}

async function jobs({ environment, json = false }: { environment: string; json?: boolean }): Promise<number> {
  const found = await withClusterApi(environment, allJobs);
  if (json) process.stdout.write(`${JSON.stringify(found, null, 2)}\n`);
  else if (found.length === 0) process.stderr.write("There are no jobs yet.\n");
  else {
    const now = Date.now();
    const lines = found.map((job) => [
      job.name,
      currentState(job, now),
      lastRun(job, now),
      job.runs,
      problemsOf(job, now),
    ]);
    process.stdout.write(renderTable([["JOB", "STATE", "LAST RUN", "SCHEDULE", ""], ...lines]));
  }
  return 0;
}
