import { accessHeader } from "@drover/lib/access";
import type { ChronosClient } from "@drover/lib/chronos/client";
import { attemptsOf } from "@drover/lib/chronos/job-status";
import { HttpError, json } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import type { MarathonClient } from "@drover/lib/marathon/client";
import type { EventLog } from "../live/event-log";
import { fromAgent, imageOf, sandboxOf } from "../tasks/mesos-task";
import { SandboxFiles } from "../tasks/sandbox-files";
import type { TaskHistory } from "../tasks/task-history";
import type { TaskDetails, TaskRow } from "../tasks/task-row";
import { type Milestones, timelineOf } from "../tasks/timeline";

interface TaskSources {
  marathon: MarathonClient;
  chronos: ChronosClient | undefined;
  history: TaskHistory;
  events: EventLog;
}

/** Adds the task lists of a slave and of an app, and each task's timeline and sandbox. */
export function addTaskRoutes(router: Router, sources: TaskSources): void {
  const { marathon, history, events } = sources;
  const find = ({ params: { agent = "", task = "" } }: Context) => history.one(agent, task);
  const sandbox = async (context: Context) => {
    const { agent, task } = await find(context);
    return new SandboxFiles(agent, sandboxOf(task), context.request.headers[accessHeader] === "write");
  };
  router
    .on("GET", "/api/slaves/:agent/tasks", async ({ params: { agent = "" } }) => json(await history.ofAgent(agent)))
    .on("GET", "/api/slaves/:agent/tasks/:task", async (context) => {
      const { task } = await find(context);
      const row = fromAgent(task);
      const timeline = timelineOf(task, await milestonesOf(row, sources).catch(() => ({})), events.ofTask(row.id));
      return json({ ...row, image: imageOf(task), timeline } satisfies TaskDetails);
    })
    .on("GET", "/api/slaves/:agent/tasks/:task/files", async (context) =>
      json(await (await sandbox(context)).list(context.query.get("path") ?? "")),
    )
    .on("GET", "/api/slaves/:agent/tasks/:task/file", async (context) => {
      const offset = context.query.get("offset") ?? "0";
      if (!/^\d{1,15}$/.test(offset)) throw new HttpError(400, "Invalid offset: it must be a number of bytes.");
      const part = await (await sandbox(context)).read(context.query.get("path") ?? "", Number(offset));
      return json(part, 200, { "Cache-Control": "no-store" });
    })
    .on("GET", "/api/ended-tasks/*id", async ({ params: { id = "" } }) => {
      const { frameworkId } = await marathon.info();
      return json(frameworkId ? await history.endedOfApp(frameworkId, `/${id}`) : []);
    });
}

/** Empty once the framework has forgotten the task, and while it is unavailable. */
async function milestonesOf({ id, app, job }: TaskRow, { marathon, chronos }: TaskSources): Promise<Milestones> {
  if (job && chronos) {
    const run = attemptsOf(await chronos.status(job)).find(({ taskId }) => taskId === id);
    return { startedAt: run?.startedAt, stagedAt: run?.state === "starting" ? run.since : undefined };
  }
  const tasks = app ? await marathon.tasks(app) : [];
  return tasks.find((task) => task.id === id) ?? {};
}
