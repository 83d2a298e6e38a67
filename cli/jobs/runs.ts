import { attemptsOfRun } from "@drover/lib/chronos/client";
import { describeRun } from "@drover/lib/chronos/job-log";
import type { RunStatus } from "@drover/lib/chronos/job-status";
import type { LogOutput } from "@drover/lib/mesos/logs/entry";
import { poll } from "@drover/lib/poll";
import { shellCommand } from "@drover/lib/ssh/shell";
import type { ClusterApi } from "../cluster/api";
import { exitCodes } from "../command-line";
import { jobLog } from "../logs/workload-log";
import { chronosOf, withJob } from "./jobs";

/** A command for the user to type. Job names may contain spaces and `#`. */
export function jobCommand(command: string, name: string, ...flags: string[]): string {
  return shellCommand(["drover", command, name, ...flags]);
}

/**
 * Streams a run's output, including its retries, until it ends.
 * @returns the exit status of its last attempt, or 1 if it failed without one or was stopped
 * @throws Error after the timeout; the run continues
 */
export async function awaitRun(
  cluster: ClusterApi,
  name: string,
  id: string,
  timeoutSeconds: number,
  output: LogOutput,
): Promise<number> {
  const signal = AbortSignal.timeout(Math.min(Math.ceil(timeoutSeconds * 1000), 2 ** 31 - 1));
  const result = await jobLog(cluster, name, { lines: Infinity, follow: true, run: id, signal }, output);
  if (!signal.aborted && result.run) return exitCodeOf(result.run);
  const run = attemptsOfRun(await chronosOf(cluster).status(name), id).at(-1);
  if (run === undefined) throw new Error(`the run of ${name} was dropped before it started`);
  const advice = `To follow it, run: ${jobCommand("logs", name, "--job", "-f")}\nTo stop it, run: ${jobCommand("stop", name)}`;
  throw new Error(`stopped waiting after ${timeoutSeconds} s (--timeout). The run ${describeRun(run)}\n${advice}`);
}

function exitCodeOf({ state, message = "" }: RunStatus): number {
  if (state === "succeeded") return 0;
  const status = Number(/^\w+ exited with status (\d+)/.exec(message)?.[1]);
  return status >= 1 && status <= 255 ? status : exitCodes.failed;
}

/**
 * Stops one run of a job or all, and waits until their tasks have exited.
 * @returns their ids
 */
export function stopRuns(
  cluster: ClusterApi,
  name: string,
  id: string | undefined,
  timeoutSeconds: number,
): Promise<string[]> {
  return withJob(cluster, name, async (chronos) => {
    const ids = await chronos.stop(name, id);
    const haveEnded = async (): Promise<boolean> =>
      !(await chronos.status(name)).current.some((run) => ids.includes(run.id));
    if (await poll(haveEnded, { timeoutMs: timeoutSeconds * 1000, intervalMs: 500 })) return ids;
    throw new Error(
      `${name} is still stopping after ${timeoutSeconds} s. Its slave may be unreachable; Chronos keeps trying`,
    );
  });
}
