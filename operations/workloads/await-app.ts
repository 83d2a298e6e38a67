import { setTimeout as delay } from "node:timers/promises";
import { isPassing } from "@drover/lib/marathon/error";
import { appTrouble, isUp, stateOf } from "@drover/lib/marathon/trouble";
import type { App, TaskFailure } from "@drover/lib/marathon/types";
import type { Workplace } from "@drover/lib/marathon/workplace";
import { outputFiles, Sandboxes, type TaskLocation } from "@drover/lib/mesos/sandbox";

const pollMs = 500;

/** An app that nobody checks is up when it has run for so long: one that fails at its start runs for a moment, too. */
const provenMs = 2_000;

/** Lines of a task's log that an error shows. */
const shownLines = 10;

/** The end of what a task has written, as lines for an error; empty when it wrote nothing, or that is gone. */
async function lastWords(cluster: Workplace, place: TaskLocation): Promise<string> {
  const { frameworkId = "" } = await cluster.marathon.info();
  const sandboxes = new Sandboxes(cluster.link.dial, frameworkId);
  const read = (file: string) => sandboxes.end(place, file, shownLines).catch(() => ({ data: "" }));
  const ends = await Promise.all(outputFiles.map(read));
  const lines = ends.flatMap(({ data }) => data.toString().split("\n")).filter((line) => line !== "");
  if (lines.length === 0) return "";
  return `\nThe end of its log on ${cluster.machineName(place.host)}:\n${lines.map((line) => `  ${line}`).join("\n")}`;
}

/** A task that fails its health check, with the last reason. */
function unhealthyTask({ tasks = [] }: App): (TaskLocation & { cause: string }) | undefined {
  for (const { id, host, healthCheckResults = [] } of tasks) {
    const result = healthCheckResults.find(({ alive }) => !alive);
    if (result) return { taskId: id, host, cause: result.lastFailureCause ?? "no answer" };
  }
  return undefined;
}

/** What shows why an app does not come up: the last failure, or a failing health check, with the end of the task's log. */
async function evidence(cluster: Workplace, app: App, failure: TaskFailure | undefined): Promise<string> {
  if (failure) return `\nThe last failure: ${failure.message}${await lastWords(cluster, failure)}`;
  const unhealthy = unhealthyTask(app);
  return unhealthy ? `\nThe health check: ${unhealthy.cause}${await lastWords(cluster, unhealthy)}` : "";
}

/**
 * Waits until a change of an app has ended and all its instances are well.
 * @param before the app's last failure before the change, which does not count
 * @param tell is given what stands in the way, whenever that changes, and the first failure with the end of its log
 * @throws Error that says why it is not so when the time is over
 */
export async function awaitApp(
  cluster: Workplace,
  id: string,
  { before, timeoutSeconds }: { before: TaskFailure | undefined; timeoutSeconds: number },
  tell: (line: string) => void,
): Promise<App> {
  const until = Date.now() + timeoutSeconds * 1000;
  const name = id.slice(1);
  let told = "";
  let hasFailed = false;
  let up: { tasks: string; since: number } | undefined;
  for (;;) {
    const embed = ["apps.tasks", "apps.counts", "apps.deployments", "apps.lastTaskFailure"] as const;
    const seen = await Promise.all([cluster.marathon.tryFindApp(id, embed), cluster.marathon.queue()]).catch(
      (error) => {
        if (!isPassing(error) || Date.now() > until) throw error;
        return undefined;
      },
    );
    if (seen) {
      const [app, queue] = seen;
      if (!app) throw new Error(`${name} was removed meanwhile`);
      const tasks = String(app.tasks?.map((task) => task.id).sort());
      if (app.deployments.length > 0 || !isUp(app)) up = undefined;
      else if (up?.tasks !== tasks) up = { tasks, since: Date.now() };
      if (up && Date.now() - up.since >= (app.healthChecks.length > 0 ? 0 : provenMs)) return app;
      const state = appTrouble(app, queue)?.text ?? stateOf(app);
      const failure = app.lastTaskFailure?.taskId === before?.taskId ? undefined : app.lastTaskFailure;
      if (Date.now() > until) {
        const shown = await evidence(cluster, app, failure);
        throw new Error(`${name} is not up after ${timeoutSeconds} s: ${state}.${shown}`);
      }
      // Seconds that run down are no news.
      const news = state.replace(/the next try is in \d+ s/, "the next try is soon");
      if (news !== told) tell(`${name}: ${news}`);
      if (failure && !hasFailed) tell(`${name}: a task has failed${await lastWords(cluster, failure)}`);
      told = news;
      hasFailed ||= failure !== undefined;
    }
    await delay(pollMs);
  }
}
