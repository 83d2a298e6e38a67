import { json, type Reply } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { ApiError, invalidJson, invalidObject, unknownApp, unknownGroup } from "@drover/lib/marathon/model/api-error";
import { restarted } from "@drover/lib/marathon/model/app-change";
import {
  type AppRequest,
  type AppRequestRules,
  readApp,
  readApps,
  readNewApp,
  requiredId,
  updatedApp,
} from "@drover/lib/marathon/model/app-request";
import type { Draft } from "@drover/lib/marathon/model/change-preparation";
import { definitionView } from "@drover/lib/marathon/model/definition-view";
import { parseJsonBody } from "@drover/lib/marathon/model/json-shape";
import { parseLabelSelector } from "@drover/lib/marathon/model/label-selector";
import { absoluteId } from "@drover/lib/marathon/model/path-id";
import { appOf, appsOf, appsWithin, type Root, withoutSpec } from "@drover/lib/marathon/model/root";
import {
  isPod,
  type RunSpec,
  type Unversioned,
  type UnversionedApp,
  unversioned,
} from "@drover/lib/marathon/model/run-spec";
import type { AppDefinition } from "@drover/lib/marathon/types";
import type { Leader } from "../leader/leader";
import { appEmbeds, appView } from "./app-view";
import { deploymentReply, queryFlag } from "./replies";

type LeaderOf = () => Leader;

/** `/v2/apps`, except the task routes. */
export function addAppRoutes(router: Router, leaderOf: LeaderOf, rules: AppRequestRules): void {
  const api = new AppApi(leaderOf, rules);
  router
    .on("GET", "/v2/apps", (context) => api.list(context))
    .on("POST", "/v2/apps", (context) => api.create(context))
    .on("PUT", "/v2/apps", (context) => api.updateMany(context, true))
    .on("PATCH", "/v2/apps", (context) => api.updateMany(context, false))
    .on("GET", "/v2/apps/*id/versions/:version", (context) => api.version(context))
    .on("GET", "/v2/apps/*id/versions", (context) => api.versions(context))
    .on("POST", "/v2/apps/*id/restart", (context) => api.restart(context))
    .on("GET", "/v2/apps/*id", (context) => api.show(context))
    .on("PUT", "/v2/apps/*id", (context) => api.update(context, true))
    .on("PATCH", "/v2/apps/*id", (context) => api.update(context, false))
    .on("DELETE", "/v2/apps/*id", (context) => api.remove(context));
}

export function pathAppId({ params }: Context): string {
  return absoluteId(params.id ?? "");
}

/** The group id if the path ends with `/*`. */
export function pathGroup({ params }: Context): string | undefined {
  const match = /^(.*?)\/?\*$/.exec(params.id ?? "");
  return match ? absoluteId(match[1] ?? "") : undefined;
}

/** The apps in a group and its subgroups. @throws ApiError 404 */
export function findApps({ state }: Leader, group: string): AppDefinition[] {
  if (!state.root.groups.has(group)) throw unknownGroup(group);
  return appsWithin(state.root, group);
}

/** @throws ApiError 404 */
export function findApp(leader: Leader, id: string): AppDefinition {
  const app = appOf(leader.state.root, id);
  if (app === undefined) throw unknownApp(id);
  return app;
}

class AppApi {
  constructor(
    private readonly leaderOf: LeaderOf,
    private readonly rules: AppRequestRules,
  ) {}

  list({ query }: Context): Reply {
    const leader = this.leaderOf();
    const [cmd, id, label] = [query.get("cmd"), query.get("id"), query.get("label")];
    const hasLabels = label === null ? () => true : parseLabelSelector(label);
    const apps = appsOf(leader.state.root).filter(
      (app) =>
        (cmd === null || (app.cmd ?? "").includes(cmd)) &&
        (id === null || app.id.includes(id)) &&
        hasLabels(app.labels),
    );
    const embeds = appEmbeds(query);
    return json({ apps: apps.map((app) => appView(leader, app, embeds)) });
  }

  show(context: Context): Reply {
    const leader = this.leaderOf();
    const group = pathGroup(context);
    const embeds = { ...appEmbeds(context.query), tasks: true, lastTaskFailure: true };
    if (group !== undefined) {
      return json({ "*": findApps(leader, group).map((app) => appView(leader, app, embeds)) });
    }
    const app = findApp(leader, pathAppId(context));
    return json({ app: appView(leader, app, embeds) });
  }

  async create(context: Context): Promise<Reply> {
    const leader = this.leaderOf();
    const request = readNewApp(parseJsonBody(await context.body()), "/", this.rules);
    const id = requiredId(request);
    const result = await leader.deployments.deploy(
      (root) => {
        if (root.specs.has(id)) throw new ApiError(409, `An app with id [${id}] already exists.`);
        return withApps(root, [updatedApp(root, id, request.app, false, this.rules)]);
      },
      { force: queryFlag(context.query, "force", false) },
    );
    const app = findApp(leader, id);
    this.publishPostEvent(context, app);
    const { versionInfo: _info, ...posted } = definitionView(app);
    const body = {
      ...posted,
      ...{ tasksStaged: 0, tasksRunning: 0, tasksHealthy: 0, tasksUnhealthy: 0 },
      deployments: [{ id: result.deploymentId }],
    };
    const headers = { Location: `/v2/apps${id}`, "Marathon-Deployment-Id": result.deploymentId };
    return json(body, 201, headers);
  }

  async update(context: Context, mayCreate: boolean): Promise<Reply> {
    const leader = this.leaderOf();
    const id = pathAppId(context);
    const body = parseJsonBody(await context.body());
    const existed = appOf(leader.state.root, id) !== undefined;
    const isPartial = !mayCreate || queryFlag(context.query, "partialUpdate", true);
    const rollbackVersion = versionIn(body, !(existed && isPartial));
    const request = rollbackVersion === undefined ? readApp(body, "/", this.rules) : undefined;
    if (!existed && (!mayCreate || rollbackVersion !== undefined)) throw unknownApp(id);
    const stored = rollbackVersion === undefined ? undefined : await this.definition(leader, id, rollbackVersion);
    const result = await leader.deployments.deploy(
      (root) => withApps(root, [stored ?? updatedApp(root, id, request?.app ?? {}, isPartial, this.rules)]),
      { force: queryFlag(context.query, "force", false) },
    );
    this.publishPostEvent(context, findApp(leader, id));
    return deploymentReply(result, existed ? 200 : 201, existed ? undefined : `/v2/apps${id}`);
  }

  async updateMany(context: Context, mayCreate: boolean): Promise<Reply> {
    const leader = this.leaderOf();
    const requests = readApps(parseJsonBody(await context.body()), "/", this.rules);
    const isPartial = !mayCreate || queryFlag(context.query, "partialUpdate", true);
    const toApp = (root: Root) => (request: AppRequest) => {
      const id = requiredId(request);
      if (!mayCreate && !appOf(root, id)) throw unknownApp(id);
      return updatedApp(root, id, request.app, isPartial, this.rules);
    };
    const result = await leader.deployments.deploy((root) => withApps(root, requests.map(toApp(root))), {
      force: queryFlag(context.query, "force", false),
    });
    for (const request of requests) this.publishPostEvent(context, findApp(leader, requiredId(request)));
    return deploymentReply(result);
  }

  /** Upstream forces by default here, unlike everywhere else. */
  async remove(context: Context): Promise<Reply> {
    const leader = this.leaderOf();
    const id = pathAppId(context);
    const force = queryFlag(context.query, "force", true);
    findApp(leader, id);
    return deploymentReply(
      await leader.deployments.deploy((root) => withoutSpec(root, id), { force, destroyVolumes: true }),
    );
  }

  async restart(context: Context): Promise<Reply> {
    const leader = this.leaderOf();
    const id = pathAppId(context);
    const force = queryFlag(context.query, "force", false);
    findApp(leader, id);
    const result = await leader.deployments.deploy(
      (root, version) => {
        const app = appOf(root, id);
        return app ? withApps(root, [restarted(app, version)]) : root;
      },
      { force },
    );
    return deploymentReply(result);
  }

  async versions(context: Context): Promise<Reply> {
    const leader = this.leaderOf();
    const { id } = findApp(leader, pathAppId(context));
    return json({ versions: await leader.store.versionsOf(id) });
  }

  async version(context: Context): Promise<Reply> {
    const leader = this.leaderOf();
    const { id } = findApp(leader, pathAppId(context));
    const version = context.params.version ?? "";
    if (Number.isNaN(Date.parse(version))) {
      throw new ApiError(422, `Invalid timestamp provided '${version}'. Expecting ISO-8601 datetime string.`);
    }
    const app = await leader.store.definition(id, version);
    if (app === undefined || isPod(app)) throw unknownApp(id, version);
    return json(definitionView(app));
  }

  /** A stored version of the app, to be deployed as a new version. */
  private async definition(leader: Leader, id: string, version: string): Promise<UnversionedApp> {
    const stored = await leader.store.definition(id, version);
    if (stored === undefined || isPod(stored)) throw unknownApp(id, version);
    return unversioned(stored);
  }

  private publishPostEvent({ request }: Context, app: AppDefinition): void {
    const clientIp = request.socket.remoteAddress ?? "";
    this.leaderOf().events.publish("api_post_event", {
      clientIp,
      uri: request.url,
      appDefinition: definitionView(app),
    });
  }
}

/** @throws ApiError 409 if a pod has the same id */
export function withApps(root: Root, apps: (UnversionedApp | AppDefinition)[]): Draft {
  const specs = new Map<string, Unversioned | RunSpec>(root.specs);
  for (const app of apps) {
    const existing = root.specs.get(app.id);
    if (existing && isPod(existing)) throw new ApiError(409, `A pod with id [${app.id}] already exists.`);
    specs.set(app.id, app);
  }
  return { specs, groups: root.groups };
}

/**
 * The rollback version in a body of the form `{"version":"…"}`.
 * @param isWholeApp the body replaces or creates the app, so a version among other fields is from an export and is
 * ignored
 * @throws ApiError 422 if a partial update combines it with other fields
 */
function versionIn(body: unknown, isWholeApp: boolean): string | undefined {
  if (typeof body !== "object" || body === null || !("version" in body)) return undefined;
  const others = Object.keys(body).filter((key) => key !== "version" && key !== "id");
  if (others.length > 0) {
    if (isWholeApp) return undefined;
    throw invalidObject([{ path: "/", errors: ["The 'version' field may only be combined with the 'id' field."] }]);
  }
  if (typeof body.version !== "string") throw invalidJson([{ path: "/version", errors: ["error.expected.jsstring"] }]);
  return body.version;
}
