import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { requirementFailed, unknownJob } from "@drover/lib/chronos/model/bad-request";
import { csvGraph, dotGraph } from "@drover/lib/chronos/model/graph";
import { currentState } from "@drover/lib/chronos/model/run";
import { LeaderProxy } from "@drover/lib/framework/leader-proxy";
import { type Leadership, leadershipSettled } from "@drover/lib/framework/leadership";
import { listPage } from "@drover/lib/framework/list-page";
import { isAuthenticated, sendUnauthorized } from "@drover/lib/http/basic-auth";
import { metricsHandler } from "@drover/lib/http/metrics";
import { HttpError, json, text } from "@drover/lib/http/reply";
import { originForm, Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import { jobActions } from "../leader/job-actions";
import type { Leader } from "../leader/leader";
import type { Settings } from "../settings";
import { FencedError } from "../state/store";
import { addJobRoutes, jsonBody } from "./job-routes";
import { metrics } from "./metrics";
import { prometheusMetrics } from "./prometheus";
import { done, errorReply } from "./replies";
import { allStatistics } from "./statistics-view";

const uiPage = listPage({
  service: "Chronos",
  items: "jobs",
  path: "/v1/scheduler/jobs/summary",
  field: "jobs",
  columns: [
    { heading: "Name", value: "item.name" },
    { heading: "Next run or parents", value: 'item.schedule || "after " + item.parents.join(", ")' },
    { heading: "Last run", value: "item.status" },
    { heading: "Now", value: 'item.disabled ? "disabled" : item.state' },
  ],
});

export interface ApiOptions {
  settings: Settings;
  /** The `host:port` at which other instances reach this one. */
  address: string;
  leadership: Leadership<Leader>;
  log: Logger;
}

/** The Chronos release whose API Drover reports. */
const chronosVersion = "3.0.2";
const prometheusPath = "/metrics/prometheus";
const realm = "Mesosphere";
const proxyLimits = { connectMs: 5_000, readMs: 10_000 };

/** Serves the API on the leader once it has loaded its state. A standby proxies everything except its Prometheus metrics. */
export function apiListener(options: ApiOptions): RequestListener {
  const { settings, address, leadership, log } = options;
  const router = leaderRouter(options);
  const proxy = new LeaderProxy({ address, viaHeader: "x-chronos-via", ...proxyLimits, fail: proxyFailed, log });
  const dispatch = async (request: IncomingMessage, response: ServerResponse, failedLeader?: string): Promise<void> => {
    await leadershipSettled(leadership, address, failedLeader);
    const retry = failedLeader === undefined ? (leader: string) => void dispatch(request, response, leader) : undefined;
    if (leadership.leader) await router.handle(request, response);
    else proxy.handle(request, response, leadership.address, retry);
  };
  return (request, response) => {
    response.setHeader("Access-Control-Allow-Origin", "*");
    request.url = withoutTrailingSlash(originForm(request.url));
    const isPing = request.url === "/ping";
    if (!isPing && !isAuthenticated(request, settings.http_credentials)) sendUnauthorized(response, realm);
    else if (request.url.split("?")[0] === prometheusPath) void router.handle(request, response);
    else void dispatch(request, response);
  };
}

/** `/v1/scheduler/jobs/` is `/v1/scheduler/jobs`. */
function withoutTrailingSlash(url: string): string {
  return url.replace(/^([^?]+)\/(?=\?|$)/, "$1");
}

/** Uses upstream's message. */
function proxyFailed(response: ServerResponse, problem: string): void {
  const text = `Error proxying request to leader (maybe the leadership just changed?)\n\nError:\n${problem}\n`;
  response.writeHead(500, { "Content-Type": "text/plain; charset=utf-8" }).end(text);
}

const deposed = (): HttpError => new HttpError(503, "this Chronos is no longer the leader: try again in a moment");

function leaderRouter({ settings, address, leadership, log }: ApiOptions): Router {
  const leaderOf = () => {
    if (leadership.leader) return leadership.leader;
    throw deposed();
  };
  const router = new Router({
    onError: errorReply,
    translate: (error) => {
      if (error instanceof FencedError) return deposed();
      if (!isZookeeperError(error)) return undefined;
      log.error({ error: error.message }, "request failed");
      return new HttpError(503, `the requested change may or may not have been applied: ${error.message}`);
    },
    onUnexpectedError: (error, { method, path }) =>
      log.error({ error: (error as Error).message, method, path }, "request failed"),
  });
  const jobs = {
    leaderOf,
    defaults: {
      cpus: settings.mesos_task_cpu,
      mem: settings.mesos_task_mem,
      disk: settings.mesos_task_disk,
      user: settings.user,
      confinement: settings,
    },
    secretsKey: settings.secrets_key,
    historyLimit: settings.job_history_limit,
  };
  const { confine_tasks, unconfined, volume_users } = settings;
  router
    .on("GET", "/ping", () => text("pong\n"))
    .on("GET", "/metrics", () => json(metrics(leadership.leader)))
    .on(
      "GET",
      prometheusPath,
      metricsHandler(() => prometheusMetrics(leadership.leader)),
    )
    .on("GET", "/", () => ({ status: 200, headers: { "Content-Type": "text/html; charset=utf-8" }, body: uiPage }))
    .on("GET", "/config", () => json({ confine_tasks, unconfined, volume_users }))
    .on("GET", "/leader", () => json({ leader: address }));
  for (const base of ["/v1/scheduler", "/scheduler"]) {
    const isLegacy = base === "/scheduler";
    addCommonRoutes(router, base, { address, leaderOf });
    router.on("DELETE", `${base}/task/kill/:name`, async ({ params: { name = "" } }) => {
      if (leaderOf().registry.get(name) === undefined) throw unknownJob(name);
      await jobActions(leaderOf(), settings.job_history_limit).killTasks(name);
      return done;
    });
    if (isLegacy) addLegacyRoutes(router, base, { leaderOf, historyLimit: settings.job_history_limit });
    addJobRoutes(router, base, isLegacy, jobs);
  }
  return router;
}

interface LeaderRoutes {
  address: string;
  leaderOf: () => Leader;
}

function addCommonRoutes(router: Router, base: string, { address, leaderOf }: LeaderRoutes): void {
  const all = () => leaderOf().registry.all();
  const stateOf = (name: string) => {
    const record = leaderOf().registry.get(name);
    return record ? currentState(record.activity) : "idle";
  };
  router
    .on("GET", `${base}/leader`, () => json({ leader: address }))
    .on("GET", `${base}/stats/:percentile`, ({ params: { percentile = "" } }) => {
      const names = all().map(({ job }) => job.name);
      return json(allStatistics(names, leaderOf().statistics, percentile));
    })
    .on("GET", `${base}/graph/dot`, () => text(dotGraph(all().map(({ job }) => job))))
    .on("GET", `${base}/graph/csv`, () => {
      const jobs = all().map(({ job }) => job);
      return text(csvGraph(jobs, stateOf));
    });
}

/** The routes of 2.x that 3.x removed. */
function addLegacyRoutes(
  router: Router,
  base: string,
  { leaderOf, historyLimit }: { leaderOf: LeaderRoutes["leaderOf"]; historyLimit: number },
): void {
  router
    .on("GET", "/info", () => json({ version: chronosVersion }))
    .on("DELETE", `${base}/task/all`, async () => {
      await jobActions(leaderOf(), historyLimit).killAll();
      return done;
    })
    .on("PUT", `${base}/task/:taskId`, async (context) => {
      const { taskId = "" } = context.params;
      const body = await jsonBody(context);
      const isKnown = await leaderOf().tracker.report(taskId, readStatusCode(body) === 0);
      if (!isKnown) throw requirementFailed(`no asynchronous job has a running task ${taskId}`);
      return done;
    });
}

function readStatusCode(body: Buffer): number {
  try {
    const { statusCode } = JSON.parse(body.toString("utf8")) as { statusCode: unknown };
    if (typeof statusCode === "number") return statusCode;
  } catch {
    // The error below describes the expected body.
  }
  throw requirementFailed('the body must be {"statusCode": a number}');
}
