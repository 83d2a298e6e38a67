import { attemptsOf } from "@drover/lib/chronos/job-status";
import { routeFor } from "@drover/lib/chronos/model/job";
import { HttpError, json } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { jobClient, type ServiceClient } from "../service-client";
import type { TaskHistory } from "../tasks/task-history";
import type { JobRun } from "../tasks/task-row";

const base = "/v1/scheduler";

/** Converts Chronos' `12/31/24 23:59:59` to ISO 8601. */
function toIso(time: string): string | undefined {
  const [, month, day, year, clock] = /^(\d\d)\/(\d\d)\/(\d\d) (\S+)$/.exec(time) ?? [];
  return clock && `20${year}-${month}-${day}T${clock}Z`;
}

/** Adds the routes that read and change jobs. */
export function addJobRoutes(router: Router, chronos: ServiceClient, history: TaskHistory): void {
  const jobPath = ({ params: { name = "" } }: Context) => `${base}/job/${encodeURIComponent(name)}`;
  const jobs = jobClient(chronos);
  const done = json({});
  const apply = (change: Promise<unknown>) =>
    change.then(
      () => done,
      (error: Error & { status?: number }) => {
        const sentence = `${error.message.charAt(0).toUpperCase()}${error.message.slice(1)}.`;
        throw error.status === 409 ? new HttpError(409, sentence) : error;
      },
    );
  router
    .on("GET", "/api/jobs/:name", async (context) => json(await chronos.json(jobPath(context))))
    .on("GET", "/api/jobs/:name/runs", async ({ params: { name = "" } }) => {
      const path = `${base}/job/stat/${encodeURIComponent(name)}`;
      const { taskStatHistory: runs } = await chronos.json<{ taskStatHistory: JobRun[] }>(path);
      // The runs are still listed while Mesos is unavailable.
      const tasks = await history
        .find(runs.map(({ taskId, slaveId }) => ({ id: taskId, agentId: slaveId })))
        .catch(() => undefined);
      const attempts = attemptsOf(await jobs.status(name));
      return json(
        runs.map((run): JobRun => {
          const { state } = attempts.find(({ taskId }) => taskId === run.taskId) ?? {};
          return { ...run, state, startedAt: toIso(run.startTime), task: tasks?.get(run.taskId) };
        }),
      );
    })
    .on("POST", "/api/jobs/:name/run", ({ params: { name = "" } }) => apply(jobs.start(name)))
    // Stops all runs that have not ended, or the one in `?run=`.
    .on("POST", "/api/jobs/:name/stop", ({ params: { name = "" }, query }) =>
      apply(jobs.stop(name, query.get("run") ?? undefined)),
    )
    .on("POST", "/api/jobs/:name/disable", ({ params: { name = "" } }) => apply(jobs.setDisabled(name, true)))
    .on("POST", "/api/jobs/:name/enable", ({ params: { name = "" } }) => apply(jobs.setDisabled(name, false)))
    .on("DELETE", "/api/jobs/:name", async (context) => {
      await chronos.json(jobPath(context), "DELETE");
      return done;
    })
    // Creates or replaces a job.
    .on("POST", "/api/jobs", async (context) => {
      const definition = ((await context.json()) ?? {}) as object;
      await chronos.json(`${base}/${routeFor(definition)}`, "POST", definition);
      return done;
    });
}
