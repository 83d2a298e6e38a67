import { setTimeout as delay } from "node:timers/promises";
import { healthEmbeds, isUp, stateOf, whyUnhealthy } from "@drover/lib/marathon/app-health";
import type { ClusterAccess } from "@drover/lib/marathon/client";
import { isTransient } from "@drover/lib/marathon/error";
import type { App, TaskFailure } from "@drover/lib/marathon/types";
import { outputFiles, Sandboxes, type TaskLocation } from "@drover/lib/mesos/sandbox";

const pollMs = 500;

/** How long the tasks of an app without health checks must run. A task that crashes at startup also runs briefly. */
const stableMs = 2_000;

/** The number of log lines in an error. */
const shownLines = 10;

/** The tail of a task's log, formatted for an error. Empty if there is no log. */
async function logTail(cluster: ClusterAccess, location: TaskLocation): Promise<string> {
  const { frameworkId = "" } = await cluster.marathon.info();
  const sandboxes = new Sandboxes(cluster.link.dial, frameworkId);
  const read = (file: string) => sandboxes.end(location, file, shownLines).catch(() => ({ data: "" }));
  const ends = await Promise.all(outputFiles.map(read));
  const lines = ends.flatMap(({ data }) => data.toString().split("\n")).filter((line) => line !== "");
  if (lines.length === 0) return "";
  return `\nLast log lines on ${cluster.machineName(location.host)}:\n${lines.map((line) => `  ${line}`).join("\n")}`;
}

/** A task that fails its health check, with the last reason. */
function unhealthyTask({ tasks = [] }: App): (TaskLocation & { cause: string }) | undefined {
  for (const { id, host, healthCheckResults = [] } of tasks) {
    const result = healthCheckResults.find(({ alive }) => !alive);
    if (result) return { taskId: id, host, cause: result.lastFailureCause ?? "no answer" };
  }
  return undefined;
}

/** The app's last failure or failing health check, with the tail of the task's log. */
async function failureDetails(cluster: ClusterAccess, app: App, failure: TaskFailure | undefined): Promise<string> {
  if (failure) return `\nLast failure: ${failure.message}${await logTail(cluster, failure)}`;
  const unhealthy = unhealthyTask(app);
  return unhealthy ? `\nFailing health check: ${unhealthy.cause}${await logTail(cluster, unhealthy)}` : "";
}

/**
 * Waits until an app's deployments have finished and all its instances are healthy.
 * @param before the app's last failure before the change, which is ignored
 * @param progress receives each new state of the app, and the first failure with its log
 * @throws Error with the reason, on timeout
 */
export async function awaitApp(
  cluster: ClusterAccess,
  id: string,
  { before, timeoutSeconds }: { before: TaskFailure | undefined; timeoutSeconds: number },
  progress: (line: string) => void,
): Promise<App> {
  const deadline = Date.now() + timeoutSeconds * 1000;
  const name = id.slice(1);
  let reported = "";
  let hasFailed = false;
  let up: { tasks: string; since: number } | undefined;
  for (;;) {
    const embed = ["apps.tasks", ...healthEmbeds] as const;
    const response = await Promise.all([cluster.marathon.tryFindApp(id, embed), cluster.marathon.queue()]).catch(
      (error) => {
        if (!isTransient(error) || Date.now() > deadline) throw error;
        return undefined;
      },
    );
    if (response) {
      const [app, queue] = response;
      if (!app) throw new Error(`${name} was removed while it was being deployed`);
      const tasks = String(app.tasks?.map((task) => task.id).sort());
      if (app.deployments.length > 0 || !isUp(app)) up = undefined;
      else if (up?.tasks !== tasks) up = { tasks, since: Date.now() };
      if (up && Date.now() - up.since >= (app.healthChecks.length > 0 ? 0 : stableMs)) return app;
      const state = whyUnhealthy(app, queue, (address) => cluster.machineName(address))?.text ?? stateOf(app);
      const failure = app.lastTaskFailure?.taskId === before?.taskId ? undefined : app.lastTaskFailure;
      if (Date.now() > deadline) {
        const shown = await failureDetails(cluster, app, failure);
        throw new Error(`${name} is not up after ${timeoutSeconds} s: ${state}.${shown}`);
      }
      // A countdown is not a new state.
      const message = state.replace(/the next try is in \d+ s/, "the next try is soon");
      if (message !== reported) progress(`${name}: ${message}`);
      if (failure && !hasFailed) progress(`${name}: a task has failed${await logTail(cluster, failure)}`);
      reported = message;
      hasFailed ||= failure !== undefined;
    }
    await delay(pollMs);
  }
}
