import { changeApp } from "@drover/lib/marathon/change-app";
import { stopInstance } from "@drover/lib/marathon/change-service";
import type { Service } from "@drover/lib/marathon/services";
import { poll } from "@drover/lib/poll";
import { type Command, Option } from "commander";
import { deployerFor, reportWhenUp } from "../apps/apply";
import { findApp, findInstance, findWorkload, instanceName, jobSummaries } from "../apps/find";
import type { ClusterApi } from "../cluster/api";
import { withClusterApi } from "../cluster/cluster";
import { environmentOption, examples, exitsWith, timeoutOption } from "../command-line";
import { stopRuns } from "../jobs/runs";
import { say } from "../terminal/progress";

interface StopOptions {
  instance?: string;
  /** Lowers the number of instances, so that this one is not replaced. */
  scale?: boolean;
  timeout: number;
}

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

/** Stops one instance of an app or a pod, and waits until it has exited and the others work. */
async function stopOneInstance(cluster: ClusterApi, service: Service, options: StopOptions): Promise<void> {
  const { instance, scale = false, timeout } = options;
  const { marathon } = cluster;
  const { id, tasks = [] } = service;
  const name = id.slice(1);
  if (instance === undefined) {
    if (tasks.length === 0) throw new Error(`${name} has no instance to stop`);
    const names = tasks.map((task) => instanceName(cluster, task)).join(", ");
    throw new Error(`choose one of ${names} with --instance. To stop them all, run: drover scale ${name} 0`);
  }
  const task = findInstance(cluster, service, instance);
  const taskName = instanceName(cluster, task);
  await changeApp(marathon, id, ({ force }) => stopInstance(marathon, service, task.id, { scale, force }));
  say(`${name}: stopping ${taskName}`);
  const deployer = deployerFor(cluster, timeout);
  const hasExited = async (): Promise<boolean> =>
    !(await deployer.find(id))?.tasks?.some((each) => each.id === task.id);
  if (!(await poll(hasExited, { timeoutMs: timeout * 1000, intervalMs: 300 })))
    throw new Error(`${taskName} has not stopped after ${timeout} s. Marathon keeps stopping it`);
  await reportWhenUp(cluster, [{ id }], timeout, () => {});
}
