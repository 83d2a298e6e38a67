import { type Command, Option } from "commander";
import { findApp, findWorkload, jobSummaries } from "../apps/find";
import { stopOneInstance } from "../apps/stop-instance";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";
import { stopRuns } from "../jobs/runs";
import { say } from "../terminal/progress";

export function addStop(drover: Command): void {
  drover
    .command("stop")
    .description(
      "Stop a job's running and queued runs, or one instance of an app or a pod. " +
        "Runs are not retried, and the job keeps its schedule. An instance is replaced.",
    )
    .argument("<name>", "a job's name, or the id of an app or a pod")
    .addOption(
      new Option("--run <id>", "only this run; `drover jobs --json` lists the ids").conflicts(["instance", "scale"]),
    )
    .option("--instance <id>", "the instance, as `drover logs` names it")
    .option("--scale", "lower the number of instances instead of replacing this one")
    .addOption(timeoutOption(120))
    .addOption(environmentOption())
    .addHelpText("after", examples("stop backup", "stop web --instance slave-001/3fa1"))
    .action(exitsWith(stop));
}

interface Options {
  environment: string;
  run?: string;
  instance?: string;
  scale?: boolean;
  timeout: number;
}

function stop(name: string, options: Options): Promise<number> {
  const { environment, run, instance, scale, timeout } = options;
  return withClusterApi(environment, async (cluster) => {
    // An app and a job can share a name. The options tell them apart, since an app needs --instance.
    const isJob = async (): Promise<boolean> =>
      run !== undefined ||
      (await jobSummaries(cluster)).some((job) => job.name === name) ||
      (await findWorkload(cluster, name)).kind === "job";
    if (instance !== undefined || scale || !(await isJob())) {
      await stopOneInstance(cluster, await findApp(cluster.marathon, name), options);
    } else {
      const ids = await stopRuns(cluster, name, run, timeout);
      say(`Stopped ${ids.length === 1 ? "run" : "runs"} ${ids.join(", ")} of ${name}`);
    }
    return 0;
  });
}
