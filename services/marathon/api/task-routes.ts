import { json, type Reply, text } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { ApiError, unknown } from "@drover/lib/marathon/model/api-error";
import type { Draft } from "@drover/lib/marathon/model/change-preparation";
import type { Instance } from "@drover/lib/marathon/model/instance";
import { checkShape, parseJsonBody } from "@drover/lib/marathon/model/json-shape";
import { underscored } from "@drover/lib/marathon/model/path-id";
import { appPorts } from "@drover/lib/marathon/model/ports";
import { appsOf, type Root } from "@drover/lib/marathon/model/root";
import { type RunSpec, type Unversioned, unversioned } from "@drover/lib/marathon/model/run-spec";
import type { AppDefinition } from "@drover/lib/marathon/types";
import * as z from "zod";
import type { Leader } from "../leader/leader";
import { findApp, findApps, pathAppId, pathGroup } from "./app-routes";
import { deploymentReply, queryFlag } from "./replies";
import { taskView, taskViews } from "./task-view";

const idsSchema = z.object({ ids: z.array(z.string()) });

/** `/v2/tasks` and `/v2/apps/{id}/tasks`. */
export function addTaskRoutes(router: Router, leaderOf: () => Leader): void {
  router
    .on("GET", "/v2/tasks", (context) => listAll(leaderOf(), context))
    .on("POST", "/v2/tasks/delete", (context) => killMany(leaderOf(), context))
    .on("GET", "/v2/apps/*id/tasks", (context) => listOfApp(leaderOf(), context))
    .on("DELETE", "/v2/apps/*id/tasks/:task", (context) => killOne(leaderOf(), context))
    .on("DELETE", "/v2/apps/*id/tasks", (context) => killOfApp(leaderOf(), context));
}

function listAll(leader: Leader, { query, request }: Context): Reply {
  const apps = appsOf(leader.state.root);
  if (wantsText(request.headers.accept)) return text(tasksAsText(leader, apps));
  // Upstream ignores other values.
  const wanted = [...query.getAll("status"), ...query.getAll("status[]")];
  const states = ["running", "staging"]
    .filter((each) => wanted.includes(each))
    .map((each) => `TASK_${each.toUpperCase()}`);
  const tasks = apps.flatMap((app) => taskViews(leader, app.id));
  return json({ tasks: tasks.filter(({ state }) => states.length === 0 || states.includes(state)) });
}

function listOfApp(leader: Leader, context: Context): Reply {
  const group = pathGroup(context);
  const apps = group === undefined ? [findApp(leader, pathAppId(context))] : findApps(leader, group);
  if (wantsText(context.request.headers.accept)) return text(tasksAsText(leader, apps));
  return json({ tasks: apps.flatMap((app) => taskViews(leader, app.id)) });
}

async function killOfApp(leader: Leader, context: Context): Promise<Reply> {
  const app = findApp(leader, pathAppId(context));
  const host = context.query.get("host");
  const targets = leader.instances.ofApp(app.id).filter((each) => host === null || host === "*" || each.host === host);
  const options = killOptions(context.query);
  if (options.scale) return scaleDown(leader, targets, options.force);
  return json({ tasks: await kill(leader, targets, options.wipe) });
}

async function killOne(leader: Leader, context: Context): Promise<Reply> {
  const app = findApp(leader, pathAppId(context));
  const id = context.params.task ?? "";
  const victim = leader.instances.withTask(id) ?? leader.instances.get(id);
  if (victim?.appId !== app.id) throw unknown(`Task '${id}' does not exist`);
  const options = killOptions(context.query);
  if (options.scale) return scaleDown(leader, [victim], options.force);
  const [task] = await kill(leader, [victim], options.wipe);
  return json({ task });
}

async function killMany(leader: Leader, context: Context): Promise<Reply> {
  const { ids } = checkShape(idsSchema, parseJsonBody(await context.body()));
  const targets = ids.flatMap((id) => leader.instances.withTask(id) ?? leader.instances.get(id) ?? []);
  const options = killOptions(context.query);
  if (options.scale) return scaleDown(leader, targets, options.force);
  return json({ tasks: await kill(leader, targets, options.wipe) });
}

interface KillOptions {
  scale: boolean;
  /** Also destroys the persistent volumes. */
  wipe: boolean;
  force: boolean;
}

/** @throws ApiError 400 */
function killOptions(query: URLSearchParams): KillOptions {
  const [scale, wipe] = [queryFlag(query, "scale", false), queryFlag(query, "wipe", false)];
  if (scale && wipe) throw new ApiError(400, "You cannot use scale and wipe at the same time.");
  return { scale, wipe, force: queryFlag(query, "force", false) };
}

async function kill(leader: Leader, targets: readonly Instance[], wipe: boolean) {
  const views = targets.filter(({ state }) => state !== "RESERVED").map((instance) => taskView(leader, instance));
  await Promise.all(targets.map((instance) => leader.tracker.retire(instance, wipe)));
  return views;
}

/** Kills the tasks and reduces their apps' instance counts, so that they are not replaced. */
async function scaleDown(leader: Leader, targets: readonly Instance[], force: boolean): Promise<Reply> {
  const change = (root: Root): Draft => {
    const specs = new Map<string, Unversioned | RunSpec>(root.specs);
    for (const [id, spec] of root.specs) {
      const count = targets.filter(
        (instance) => instance.appId === id && instance.goal === "run" && !instance.isCanary,
      ).length;
      if (count > 0) specs.set(id, { ...unversioned(spec), instances: Math.max(0, spec.instances - count) });
    }
    return { ...root, specs };
  };
  return deploymentReply(await leader.deployments.deploy(change, { force, kill: targets }));
}

function wantsText(accept = ""): boolean {
  return accept.includes("text/plain") && !accept.includes("application/json");
}

/**
 * The running tasks in the format of haproxy-marathon-bridge, one line per app port:
 * `<app_id>\t<servicePort>\t<host:port>\t…`. An app without ports gets one line with a blank port and its hosts.
 */
function tasksAsText(leader: Leader, apps: readonly AppDefinition[]): string {
  return apps.flatMap((app) => linesOf(leader, app)).join("");
}

function linesOf(leader: Leader, app: AppDefinition): string[] {
  const running = leader.instances
    .ofApp(app.id)
    .filter(({ state, goal }) => state === "TASK_RUNNING" && goal === "run")
    .sort((a, b) => a.id.localeCompare(b.id));
  const line = (port: string, addresses: string[]) => `${[underscored(app.id), port, ...addresses].join("\t")}\t\n`;
  const ports = appPorts(app);
  if (ports.length === 0)
    return [
      line(
        " ",
        running.map(({ host }) => host),
      ),
    ];
  return ports.map(({ servicePort }, index) =>
    line(
      String(servicePort),
      running.flatMap(({ host, hostPorts }) =>
        typeof hostPorts[index] === "number" ? `${host}:${hostPorts[index]}` : [],
      ),
    ),
  );
}
