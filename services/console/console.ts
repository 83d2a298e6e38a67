import type { RequestListener, Server } from "node:http";
import { accessHeader } from "@drover/lib/access";
import { isAuthenticated } from "@drover/lib/http/basic-auth";
import { HttpError, json, text } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import type { Logger } from "@drover/lib/log";
import { AppIsLocked } from "@drover/lib/marathon/change-app";
import { MarathonClient } from "@drover/lib/marathon/client";
import { isTransient, MarathonError } from "@drover/lib/marathon/error";
import type { ErrorBody } from "@drover/lib/marathon/types";
import { addAppRoutes } from "./api/app-routes";
import { addDefinitionRoutes } from "./api/definition-routes";
import { addDrainRoutes } from "./api/drain-routes";
import { EventStream } from "./api/event-stream";
import { addJobRoutes } from "./api/job-routes";
import { addOutputRoutes } from "./api/output-routes";
import { addPageRoutes, type PageFiles } from "./api/page-routes";
import { addProblemRoutes } from "./api/problem-routes";
import { ShellSockets } from "./api/shell-socket";
import { addTaskRoutes } from "./api/task-routes";
import { addTrafficRoutes } from "./api/traffic-routes";
import { addUsageRoutes } from "./api/usage-routes";
import { addVolumeRoutes } from "./api/volume-routes";
import { setCredentials } from "./credentials";
import { ClusterWatch } from "./live/cluster-watch";
import { EventLog } from "./live/event-log";
import { leaderProbe, livenessProbe, zooKeeperProbe } from "./live/probes";
import { RouteProblems } from "./live/route-problems";
import type { Change } from "./live/rows";
import type { WatchedService } from "./live/services-watch";
import { addMonitoringRoutes } from "./monitoring/routes";
import { addPrometheusRoutes } from "./prometheus/routes";
import { jobClient, ServiceClient } from "./service-client";
import type { Settings } from "./settings";
import { TaskHistory } from "./tasks/task-history";

/** The console's server: static files, live updates and the API. */
export class Console {
  private readonly watch: ClusterWatch;
  private readonly events: EventLog;
  private readonly problems: RouteProblems;
  private readonly router: Router;
  private readonly shells: ShellSockets;

  constructor(
    private readonly settings: Settings,
    page: PageFiles,
    log: Logger,
  ) {
    setCredentials(settings);
    const { mesos_urls, marathon_urls, chronos_urls, front_door: publicUrl, machines } = settings;
    const marathon = new MarathonClient({ urls: marathon_urls, credentials: settings.core_credentials?.[0] });
    const mesos = new ServiceClient("mesos", mesos_urls);
    const chronos = chronos_urls && new ServiceClient("chronos", chronos_urls);
    this.watch = new ClusterWatch({
      name: settings.cluster,
      marathon,
      services: watchedServices(settings),
      mesos,
      chronos,
      publicUrl,
      drainTimeoutSeconds: settings.drain_timeout_seconds,
      backupUrl: settings.backup_url,
      coreMachineName: (address) => machines.get(address) ?? address,
    });
    this.events = new EventLog(marathon.options);
    this.problems = new RouteProblems(settings.edge_urls, (rows) => this.events.add(rows));
    this.shells = new ShellSockets(marathon, mesos, log);
    this.router = new Router({
      onError: (error) =>
        json(error instanceof MarathonRejection ? error.body : { message: error.message }, error.status, error.headers),
      translate,
      onUnexpectedError: (error, { method, path }) =>
        log.error({ error: (error as Error).message, method, path }, "request failed"),
    });
    addPageRoutes(this.router, page);
    addAppRoutes(this.router, marathon);
    addDefinitionRoutes(this.router, marathon);
    addTrafficRoutes(this.router, settings.edge_urls);
    addPrometheusRoutes(this.router, settings, marathon, log);
    addMonitoringRoutes(this.router, settings);
    addProblemRoutes(this.router, this.problems);
    addOutputRoutes(this.router, { marathon, mesos, chronos });
    addUsageRoutes(this.router, mesos);
    addVolumeRoutes(this.router, marathon, mesos);
    const history = new TaskHistory(mesos);
    addTaskRoutes(this.router, { marathon, chronos: chronos && jobClient(chronos), history, events: this.events });
    addDrainRoutes(this.router, { marathon, mesos, timeoutSeconds: settings.drain_timeout_seconds, log });
    if (chronos) addJobRoutes(this.router, chronos, history);
    this.router
      .on("GET", "/health", () => text("ok\n"))
      .on("GET", "/api/events", ({ response }) => {
        const stream = new EventStream(response);
        stream.closed.addEventListener(
          "abort",
          this.events.listen((events) => stream.send(JSON.stringify(events))),
        );
        return undefined;
      })
      .on("GET", "/api/live", ({ request, response }) => {
        const stream = new EventStream(response);
        stream.send(userRow(request.headers[accessHeader] !== "read"));
        stream.closed.addEventListener(
          "abort",
          this.watch.listen((change) => stream.send(change)),
        );
        return undefined;
      });
  }

  /** The ingress proxy authorizes requests: see templates/haproxy/access.ts. */
  readonly handle: RequestListener = (request, response) => void this.router.handle(request, response);

  /** Serves shells on the server's WebSocket upgrades. */
  attach(server: Server): void {
    server.on("upgrade", (request, socket, head) => {
      if (isAuthenticated(request, this.settings.core_credentials)) this.shells.upgrade(request, socket, head);
      else socket.destroy();
    });
  }

  end(): void {
    this.shells.end();
    this.watch.end();
    this.events.end();
    this.problems.end();
  }
}

/** The first live message: the user's permission. */
function userRow(mayChange: boolean): string {
  const change: Change<"user"> = { table: "user", isWhole: true, rows: { "": { mayChange } }, gone: [] };
  return JSON.stringify(change);
}

/** Marathon rejected a request. Keeps the response body, which names the invalid fields. */
class MarathonRejection extends HttpError {
  readonly body: ErrorBody;

  constructor({ status, body }: MarathonError) {
    super(status, body.message);
    this.body = body;
  }
}

function translate(error: unknown): HttpError | undefined {
  if (isTransient(error)) return new HttpError(502, error.message);
  if (error instanceof MarathonError) return new MarathonRejection(error);
  return error instanceof AppIsLocked ? new HttpError(409, error.message) : undefined;
}

/** The core services that are configured. */
function watchedServices(settings: Settings): WatchedService[] {
  const { mesos_urls, marathon_urls, chronos_urls = [], zookeeper_servers = [], proxy_urls = [], edge_urls } = settings;
  const withPage = (name: string) => ({
    name,
    url: settings.front_door.origin.replace("//", `//${name}.`),
    elects: true,
  });
  return [
    { name: "zookeeper", elects: true, members: zookeeper_servers, probe: zooKeeperProbe },
    { ...withPage("mesos"), members: mesos_urls, probe: leaderProbe("/health", "/weights") },
    { ...withPage("marathon"), members: marathon_urls, probe: leaderProbe("/ping", "/v2/leader") },
    { ...withPage("chronos"), members: chronos_urls, probe: leaderProbe("/ping", "/v1/scheduler/leader") },
    { name: "haproxy", elects: false, members: proxy_urls, probe: livenessProbe("/_drover/health") },
    { name: "edge", elects: false, members: edge_urls, probe: livenessProbe("/health") },
  ].filter(({ members }) => members.length > 0);
}
