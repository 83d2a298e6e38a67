import { empty, json, type Reply } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { ApiError, unknownGroup } from "@drover/lib/marathon/model/api-error";
import type { AppRequestRules } from "@drover/lib/marathon/model/app-request";
import {
  readGroup,
  rollbackVersionOf,
  withPutGroup,
  withRolledBackGroup,
} from "@drover/lib/marathon/model/group-request";
import { parseJsonBody } from "@drover/lib/marathon/model/json-shape";
import { absoluteId, parentOf } from "@drover/lib/marathon/model/path-id";
import { appsOf, appsWithin, type GroupInfo, podsOf, type Root, withoutGroup } from "@drover/lib/marathon/model/root";
import type { Group } from "@drover/lib/marathon/types";
import type { Change } from "../leader/deployment-manager";
import type { Leader } from "../leader/leader";
import { versionsOfGroup } from "../state/history";
import { appEmbeds, appView, groupAppEmbeds } from "./app-view";
import { podStatus } from "./pod-view";
import { deploymentReply, queryFlag } from "./replies";

/** `/v2/groups`. */
export function addGroupRoutes(router: Router, leaderOf: () => Leader, rules: AppRequestRules): void {
  router
    .on("GET", "/v2/groups/versions", (context) => versions(leaderOf(), context))
    .on("GET", "/v2/groups/versions/:version", (context) => version(leaderOf(), context))
    .on("GET", "/v2/groups/*id/versions/:version", (context) => version(leaderOf(), context))
    .on("GET", "/v2/groups/*id/versions", (context) => versions(leaderOf(), context))
    .on("GET", "/v2/groups/*id/apps", (context) => listApps(leaderOf(), context));
  for (const path of ["/v2/groups", "/v2/groups/*id"]) {
    router
      .on("GET", path, (context) => show(leaderOf(), context))
      .on("POST", path, (context) => create(leaderOf(), context, rules))
      .on("PUT", path, (context) => update(leaderOf(), context, rules))
      .on("PATCH", path, (context) => patch(leaderOf(), context, rules))
      .on("DELETE", path, (context) => remove(leaderOf(), context));
  }
}

function pathId({ params }: Context): string {
  return absoluteId(params.id ?? "");
}

function findGroup(leader: Leader, context: Context): GroupInfo {
  const id = pathId(context);
  const group = leader.state.root.groups.get(id);
  if (group === undefined) throw unknownGroup(id);
  return group;
}

function show(leader: Leader, context: Context): Reply {
  return json(groupView(leader, leader.state.root, findGroup(leader, context), context.query));
}

/** Every change to the root creates a version of each group that existed at the time. */
function versions(leader: Leader, context: Context): Reply {
  const { id, version } = findGroup(leader, context);
  const known = versionsOfGroup(leader.store.history, id, leader.state.root);
  return json(known.length > 0 ? known : [version]);
}

async function version(leader: Leader, context: Context): Promise<Reply> {
  const root = await groupRootAt(leader, pathId(context), context.params.version ?? "");
  const info = root?.groups.get(pathId(context));
  if (root === undefined || info === undefined) throw unknownGroup(pathId(context));
  return json(groupView(leader, root, info, context.query));
}

/** The desired state at a version; undefined if the group did not exist then. */
async function groupRootAt(leader: Leader, id: string, version: string): Promise<Root | undefined> {
  const root = await leader.store.rootAt(version, leader.state.root);
  return root?.groups.has(id) ? root : undefined;
}

function listApps(leader: Leader, context: Context): Reply {
  const { id } = findGroup(leader, context);
  const embeds = appEmbeds(context.query);
  return json(appsWithin(leader.state.root, id).map((app) => appView(leader, app, embeds)));
}

/**
 * Without `embed`, includes apps, groups and pods; with it, the lists that it does not name are empty. A false
 * `enforceRole` is omitted, because the Python client fails on this field of Marathon 1.9.
 */
function groupView(leader: Leader, root: Root, info: GroupInfo, query: URLSearchParams): Group {
  const embed = query.getAll("embed");
  const has = (name: string) => embed.length === 0 || embed.includes(`group.${name}`);
  const embeds = groupAppEmbeds(query);
  const view = (group: GroupInfo): Group => {
    const isInside = ({ id }: { id: string }) => id !== "/" && parentOf(id) === group.id;
    return {
      id: group.id,
      apps: has("apps")
        ? appsOf(root)
            .filter(isInside)
            .map((app) => appView(leader, app, embeds))
        : [],
      pods: has("pods")
        ? podsOf(root)
            .filter(isInside)
            .map((pod) => podStatus(leader, pod))
        : [],
      groups: has("groups") ? [...root.groups.values()].filter(isInside).map(view) : [],
      dependencies: group.dependencies,
      version: group.version,
      ...(group.enforceRole ? { enforceRole: true } : {}),
    };
  };
  return view(info);
}

async function create(leader: Leader, context: Context, rules: AppRequestRules): Promise<Reply> {
  const group = readGroup(parseJsonBody(await context.body()));
  const id = absoluteId(group.id ?? "", pathId(context));
  if (leader.state.root.groups.has(id)) {
    throw new ApiError(409, `Group ${id} is already created. Use PUT to change this group.`);
  }
  const result = await leader.deployments.deploy((root, version) => withPutGroup(root, id, group, version, rules), {
    force: queryFlag(context.query, "force", false),
  });
  return deploymentReply(result, 201, `/v2/groups${id}`);
}

async function update(leader: Leader, context: Context, rules: AppRequestRules): Promise<Reply> {
  const group = readGroup(parseJsonBody(await context.body()));
  const id = pathId(context);
  const requested = rollbackVersionOf(group);
  const previous = requested === undefined ? undefined : await groupRootAt(leader, id, requested);
  if (requested !== undefined && previous === undefined) {
    throw new ApiError(422, `Group ${id} not available in version ${requested}`);
  }
  // A version rolls the whole group back.
  const change: Change = (root, version) =>
    previous ? withRolledBackGroup(root, id, previous) : withPutGroup(root, id, group, version, rules);
  if (queryFlag(context.query, "dryRun", false)) return json({ steps: leader.deployments.plan(change) });
  const result = await leader.deployments.deploy(change, { force: queryFlag(context.query, "force", false) });
  return deploymentReply(result);
}

/** Upstream only patches `enforceRole`. Members keep their role until they are updated. */
async function patch(leader: Leader, context: Context, rules: AppRequestRules): Promise<Reply> {
  const { id } = findGroup(leader, context);
  const { enforceRole, ...others } = readGroup(parseJsonBody(await context.body()));
  const unknown = Object.entries(others).flatMap(([key, value]) => (value === undefined ? [] : key));
  if (enforceRole === undefined || unknown.length > 0) {
    throw new ApiError(422, "only enforceRole of a group can be patched: use PUT for everything else");
  }
  await leader.deployments.deploy((root, version) => withPutGroup(root, id, { enforceRole }, version, rules));
  return empty(200);
}

async function remove(leader: Leader, context: Context): Promise<Reply> {
  const { id } = findGroup(leader, context);
  const force = queryFlag(context.query, "force", false);
  return deploymentReply(
    await leader.deployments.deploy((root) => withoutGroup(root, id), { force, destroyVolumes: true }),
  );
}
