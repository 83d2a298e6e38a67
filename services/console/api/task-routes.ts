import { json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import type { MarathonClient } from "@drover/lib/marathon/client";
import type { TaskHistory } from "../tasks/task-history";

/** Adds the task lists of a slave and of an app. */
export function addTaskRoutes(router: Router, marathon: MarathonClient, history: TaskHistory): void {
  router
    .on("GET", "/api/slaves/:agent/tasks", async ({ params: { agent = "" } }) => json(await history.ofAgent(agent)))
    .on("GET", "/api/ended-tasks/*id", async ({ params: { id = "" } }) => {
      const { frameworkId } = await marathon.info();
      return json(frameworkId ? await history.endedOfApp(frameworkId, `/${id}`) : []);
    });
}
