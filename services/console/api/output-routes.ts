import { HttpError, text } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import { outputFiles, Sandboxes } from "@drover/lib/mesos/sandbox";
import type { ServiceClient } from "../service-client";
import { findAgents } from "./agents";

const maxLines = 1000;

/** Rejects path traversal. Mesos allows no such ids either. */
const isId = (id: string) => !/^\.*$|[/\\]/.test(id);

/**
 * Adds routes for the tail of any task's stdout and stderr. Mesos' own page links to them too. Other sandbox files are
 * not served, because they may hold secrets and read-only users can call these routes.
 */
export function addOutputRoutes(router: Router, mesos: ServiceClient): void {
  for (const file of outputFiles) {
    router.on("GET", `/api/output/:agent/:framework/:executor/:task/${file}`, async ({ params }) => {
      const { agent, framework = "", executor = "", task = "" } = params;
      if (![framework, executor, task].every(isId)) throw new HttpError(400, "Invalid framework, executor or task id.");
      const { active, dial } = await findAgents(mesos);
      const host = active.find(({ id }) => id === agent)?.hostname;
      if (!host) throw new HttpError(404, "Cannot read the output: the task's slave is unreachable.");
      const end = (path: string) => new Sandboxes(dial, framework).end({ host, taskId: executor }, path, maxLines);
      // A pod's tasks have their own directories. Other tasks write to their executor's files.
      const { data } = await end(`tasks/${task}/${file}`)
        .catch(() => end(file))
        .catch((error: Error) => Promise.reject(new HttpError(404, error.message)));
      return text(data.toString(), 200, { "X-Content-Type-Options": "nosniff" });
    });
  }
}
