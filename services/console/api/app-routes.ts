import { HttpError, json, type Reply } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { healthEmbeds } from "@drover/lib/marathon/app-health";
import { printAppLog } from "@drover/lib/marathon/app-log";
import { changeApp } from "@drover/lib/marathon/change-app";
import type { MarathonClient } from "@drover/lib/marathon/client";
import type { App, AppRequest, Task } from "@drover/lib/marathon/types";
import type { ServiceClient } from "../service-client";
import { findAgents } from "./agents";
import { EventStream } from "./event-stream";

/** Further tasks are only counted. */
const maxTasks = 200;

/** The log merges at most this many instances. */
const maxLogs = 20;

const defaultLogLines = 200;

/** Adds the routes that read and change apps. */
export function addAppRoutes(router: Router, marathon: MarathonClient, mesos: ServiceClient): void {
  const idOf = ({ params: { id = "" } }: Context) => `/${id}`;
  const change = async (context: Context, work: (id: string, force: boolean) => Promise<unknown>): Promise<Reply> => {
    const id = idOf(context);
    return json(await changeApp(marathon, id, ({ force }) => work(id, force)));
  };
  const body = async (context: Context) => ((await context.json()) ?? {}) as AppRequest & { id: string };

  router
    .on("GET", "/api/apps/*id", async (context) => {
      const id = idOf(context);
      const app = await marathon.tryFindApp(id, ["apps.tasks", ...healthEmbeds]);
      if (!app) throw new HttpError(404, `App ${id.slice(1)} does not exist.`);
      return json(withFewerTasks(app));
    })
    .on("GET", "/api/versions/*id", async (context) => json(await marathon.versions(idOf(context))))
    .on("POST", "/api/apps", async (context) => json(await marathon.createApp(await body(context)), 201))
    .on("PUT", "/api/apps/*id", async (context) => {
      const definition = await body(context);
      return change(context, (id, force) => marathon.putApp(id, definition, { force }));
    })
    .on("POST", "/api/scale/*id", async (context) => {
      const { instances } = await body(context);
      return change(context, (id, force) => marathon.putApp(id, { instances }, { replace: false, force }));
    })
    .on("POST", "/api/restart/*id", (context) => change(context, (id, force) => marathon.restartApp(id, { force })))
    .on("DELETE", "/api/apps/*id", (context) =>
      change(context, async (id, force) => (await marathon.deleteApp(id, { force })) ?? {}),
    )
    .on("DELETE", "/api/deployments/:id", async ({ params: { id = "" } }) =>
      json(await marathon.call("DELETE", `/v2/deployments/${encodeURIComponent(id)}`)),
    )
    .on("GET", "/api/log/*id", async (context) => {
      const { dial, machineName } = await findAgents(mesos);
      const stream = new EventStream(context.response);
      const send = (text: string) => stream.send(JSON.stringify(text));
      const lines = Number(context.query.get("lines") ?? defaultLogLines);
      const [follow, previous] = [context.query.get("follow") !== "false", context.query.get("previous") === "true"];
      const options = { lines, follow, previous, most: maxLogs, signal: stream.closed };
      await printAppLog({ marathon, link: { dial }, machineName }, idOf(context), options, send, (text) =>
        send(`${text}\n`),
      ).catch((error: Error) => send(`${error.message}\n`));
      stream.end();
      return undefined;
    });
}

/** Keeps unhealthy tasks first, then the newest. */
function withFewerTasks({ tasks = [], ...app }: App): App {
  const isUnhealthy = ({ state, healthCheckResults = [] }: Task) =>
    state !== "TASK_RUNNING" || healthCheckResults.some(({ alive }) => !alive);
  const sorted = [...tasks].sort(
    (a, b) => Number(isUnhealthy(b)) - Number(isUnhealthy(a)) || b.stagedAt.localeCompare(a.stagedAt),
  );
  return { ...app, tasks: sorted.slice(0, maxTasks) };
}
