import { type JobSummary, whyDropped } from "@drover/lib/chronos/summary";
import { HttpError, json } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import type { ServiceClient } from "../service-client";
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
  const done = json({});
  router
    .on("GET", "/api/jobs/:name", async (context) => json(await chronos.json(jobPath(context))))
    .on("GET", "/api/jobs/:name/runs", async ({ params: { name = "" } }) => {
      const path = `${base}/job/stat/${encodeURIComponent(name)}`;
      const { taskStatHistory: runs } = await chronos.json<{ taskStatHistory: JobRun[] }>(path);
      // The runs are still listed while Mesos is unavailable.
      const tasks = await history
        .find(runs.map(({ taskId, slaveId }) => ({ id: taskId, agentId: slaveId })))
        .catch(() => undefined);
      return json(
        runs.map((run): JobRun => ({ ...run, startedAt: toIso(run.startTime), task: tasks?.get(run.taskId) })),
      );
    })
    .on("POST", "/api/jobs/:name/run", async (context) => {
      // Chronos responds with success even to a run that it drops.
      const { name, concurrent = false } = await chronos.json<{ name: string; concurrent?: boolean }>(jobPath(context));
      const { jobs } = await chronos.json<{ jobs: JobSummary[] }>(`${base}/jobs/summary`);
      const summary = jobs.find((job) => job.name === name);
      const reason = summary && whyDropped(summary, concurrent);
      if (reason) throw new HttpError(409, `Cannot start ${name}: ${reason}.`);
      await chronos.json(jobPath(context), "PUT");
      return done;
    })
    .on("DELETE", "/api/jobs/:name", async (context) => {
      await chronos.json(jobPath(context), "DELETE");
      return done;
    })
    // Creates or replaces a job.
    .on("POST", "/api/jobs", async (context) => {
      const definition = ((await context.json()) ?? {}) as { parents?: string[] };
      const kind = definition.parents?.length ? "dependency" : "iso8601";
      await chronos.json(`${base}/${kind}`, "POST", definition);
      return done;
    });
}
