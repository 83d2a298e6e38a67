import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { type Leadership, leadershipSettled } from "@drover/lib/framework/leadership";
import { isAuthenticated, sendUnauthorized } from "@drover/lib/http/basic-auth";
import { metricsHandler } from "@drover/lib/http/metrics";
import { type HttpError, json, type Reply, text } from "@drover/lib/http/reply";
import { originForm, Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import type { AppRequestRules } from "@drover/lib/marathon/model/app-request";
import { nameList } from "@drover/lib/marathon/model/service-names";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import type { Leader } from "../leader/leader";
import type { Settings } from "../settings";
import { addAppRoutes } from "./app-routes";
import { addCanaryRoutes } from "./canary-routes";
import { addDeploymentRoutes } from "./deployment-routes";
import { addGroupRoutes } from "./group-routes";
import { configView } from "./info-view";
import { addLeavingAgentRoutes } from "./leaving-agent-routes";
import { metrics } from "./metrics";
import { addPersistentVolumeRoutes } from "./persistent-volume-routes";
import { addPodRoutes } from "./pod-routes";
import { prometheusMetrics } from "./prometheus";
import { addQueueRoutes } from "./queue-routes";
import { addRoutesReport, routeReportReader } from "./routes-report";
import { addSecretRoutes } from "./secret-routes";
import { Standby } from "./standby";
import { addSystemRoutes } from "./system-routes";
import { addTaskRoutes } from "./task-routes";
import { addVolumeMoveRoutes } from "./volume-move-routes";

export interface ApiOptions {
  settings: Settings;
  /** The `host:port` at which other instances reach this one. */
  address: string;
  leadership: Leadership<Leader>;
  log: Logger;
  abdicate: () => void;
}

const bodyLimitBytes = 16 * 1024 * 1024;

/** Serves the API on the leader, and proxies to the leader on a standby. */
export function apiListener(options: ApiOptions): RequestListener {
  const { settings, address, leadership, log } = options;
  const api = leaderRouter(options);
  const local = localRouter(options, api);
  const standby = new Standby(address, settings, log);
  const dispatch = async (request: IncomingMessage, response: ServerResponse, failedLeader?: string): Promise<void> => {
    await leadershipSettled(leadership, address, failedLeader);
    const retry = failedLeader === undefined ? (leader: string) => void dispatch(request, response, leader) : undefined;
    if (!leadership.leader && leadership.address !== address) {
      standby.handle(request, response, leadership.address, retry);
    } else {
      response.setHeader("X-Marathon-Leader", `http://${address}`);
      await api.handle(request, response);
    }
  };
  return (request, response) => {
    allowOrigins(request, response, settings.access_control_allow_origin);
    request.url = withoutTrailingSlash(originForm(request.url));
    const [path = "/"] = request.url.split("?");
    const isLocal = /^\/(ping|help|logging|config)$|^\/metrics(\/|$)/.test(path);
    if (!isAllowed(request, path, settings)) sendUnauthorized(response, settings.http_realm);
    else if (isLocal) void local.handle(request, response);
    else void dispatch(request, response);
  };
}

/** Slave credentials can only read state, report on their proxy, and announce a drain. They cannot launch tasks. */
function isAllowed(request: IncomingMessage, path: string, settings: Settings): boolean {
  if (path === "/ping" || isAuthenticated(request, settings.http_credentials)) return true;
  // mesos-dns has no login here, and tells everyone these names anyway.
  if (request.method === "GET" && path === "/v2/names") return true;
  const isForSlaves = request.method === "GET" || /^\/v2\/(leaving-agents|proxies)\/[\w-]+$/.test(path);
  return isForSlaves && isAuthenticated(request, settings.http_slave_credentials ?? []);
}

/** The routes that every instance serves without the leader. */
function localRouter({ leadership, log, settings }: ApiOptions, api: Router): Router {
  const local = new Router(errorHandlers(log));
  return local
    .on("GET", "/ping", ({ request }) => (request.headers.accept === "application/json" ? json("pong") : text("pong")))
    .on("GET", "/metrics", () => json(metrics(leadership.leader)))
    .on(
      "GET",
      "/metrics/prometheus",
      metricsHandler(() => prometheusMetrics(leadership.leader, routeReportReader(settings))),
    )
    .on("GET", "/help", () => text(`${[...local.list(), ...api.list()].join("\n")}\n`))
    .on("GET", "/logging", () => json({ level: log.level }))
    .on("GET", "/config", () => json(configView(settings)));
}

function leaderRouter({ settings, address, leadership, log, abdicate }: ApiOptions): Router {
  const router = new Router({ bodyLimitBytes, ...errorHandlers(log) });
  const leaderOf = () => {
    if (leadership.leader) return leadership.leader;
    throw new ApiError(503, "This Marathon was just elected and is loading its state. Try again in a moment.");
  };
  const rules: AppRequestRules = {
    role: settings.mesos_role,
    features: settings.enable_features,
    ...(settings.default_network_name ? { defaultNetworkName: settings.default_network_name } : {}),
    ...(settings.secrets_key ? { secretsKey: settings.secrets_key } : {}),
  };
  addTaskRoutes(router, leaderOf);
  addAppRoutes(router, leaderOf, rules);
  addGroupRoutes(router, leaderOf, rules);
  addDeploymentRoutes(router, leaderOf);
  addCanaryRoutes(router, leaderOf, rules);
  addPodRoutes(router, leaderOf, rules);
  addQueueRoutes(router, leaderOf);
  addLeavingAgentRoutes(router, leaderOf);
  addPersistentVolumeRoutes(router, leaderOf);
  addVolumeMoveRoutes(router, leaderOf);
  addSecretRoutes(router, rules);
  addRoutesReport(router, settings);
  router.on("GET", "/v2/names", () => json(nameList(leaderOf().state.root)));
  addSystemRoutes(router, { leaderOf, settings, address, abdicate });
  return router;
}

function errorHandlers(log: Logger) {
  return {
    onError: errorReply,
    translate: (error: unknown) => {
      if (!isZookeeperError(error)) return undefined;
      log.error({ error: error.message }, "request failed");
      return new ApiError(503, `the requested change may or may not have been applied: ${error.message}`);
    },
    onUnexpectedError: (error: unknown, { method, path }: { method: string; path: string }) => {
      log.error({ error: (error as Error).message, stack: (error as Error).stack, method, path }, "request failed");
    },
  };
}

function errorReply(error: HttpError): Reply {
  const body = error instanceof ApiError ? error.body : { message: error.message };
  return json(body, error.status, error.headers);
}

/** `--access_control_allow_origin` */
function allowOrigins(request: IncomingMessage, response: ServerResponse, allowed: string[] | undefined): void {
  const origin = request.headers.origin;
  if (allowed === undefined || origin === undefined) return;
  if (allowed.includes("*")) response.setHeader("Access-Control-Allow-Origin", "*");
  else if (allowed.includes(origin)) response.setHeader("Access-Control-Allow-Origin", origin);
}

/** `/v2/apps/` is `/v2/apps`. */
function withoutTrailingSlash(url: string): string {
  return url.replace(/^(\/(?:v2|ping|metrics|help|logging|config)[^?]*)\/(?=\?|$)/, "$1");
}
