import { randomInt } from "node:crypto";
import type { ServerResponse } from "node:http";
import type { BackupStatus } from "@drover/lib/backup/status";
import type { JobStatus } from "@drover/lib/chronos/job-status";
import { statusFromSummary } from "@drover/lib/chronos/summary";
import { json, text } from "@drover/lib/http/reply";
import { type Context, Router } from "@drover/lib/http/router";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { appHostName } from "@drover/lib/marathon/app-host-name";
import type { PodStatus } from "@drover/lib/marathon/pod-types";
import type { RouteProblem } from "@drover/lib/marathon/route-problem";
import type { RouteReport } from "@drover/lib/marathon/routes";
import type { App, Deployment, InstanceVolumes, QueueEntry } from "@drover/lib/marathon/types";
import { volumesPort } from "@drover/lib/ports";
import type { VolumeReport } from "@drover/lib/volume-report";
import type { ChronosJob } from "../live/jobs-watch";
import type { Agent, Registry } from "../live/slaves-watch";
import type { JobRun } from "../tasks/task-row";
import { agentApi, frameworkId, type MockTask, masterView } from "./mock-agent";
import { addMonitoring, type MockMonitoring } from "./mock-monitoring";

export interface MockJob extends ChronosJob {
  command: string;
  cpus: number;
  mem: number;
  /** Default: idle. */
  state?: string;
  runs?: JobRun[];
  /** Replaces parts of the status that follows from the other fields. */
  status?: Partial<JobStatus>;
}

/** The APIs of Mesos, Marathon, Chronos and the backup service that the console uses. Tests change its fields. */
export class MockCluster {
  /** The traffic counters of every app. */
  readonly traffic = { requests: 0, errors: 0, answerMs: 0 };
  routeProblems: RouteProblem[] = [];
  readonly apps = new Map<string, App>();
  pods: PodStatus[] = [];
  deployments: Deployment[] = [];
  /** The host names that the route controller serves, by app. Default: the app's own name. */
  hosts: Record<string, string[]> = {};
  /** Newest first. */
  oldVersions: App[] = [];
  queue: QueueEntry[] = [];
  /** Whether the Mesos master leads. */
  isElected = true;
  agents: Agent[] = [];
  tasks: MockTask[] = [];
  registry: Registry = {};
  jobs: MockJob[] = [];
  volumes: VolumeReport = { volumes: [], snapshots: [] };
  persistentVolumes: InstanceVolumes[] = [];
  /** Set it before reading `settings` to schedule backups. Unsetting it later makes the service unavailable. */
  backups: BackupStatus | undefined;
  /** Set it before reading `settings` to turn monitoring on. */
  monitoring: MockMonitoring | undefined;
  /** Each request so far, such as `GET /v2/apps`. */
  readonly requests: string[] = [];
  url = "";
  /** The volume driver's port is fixed, so each mock has its own loopback address for slaves. */
  private readonly slaveAddress = `127.${process.pid & 127}.${randomInt(256)}.${randomInt(1, 255)}`;
  private idleAgentPort = 0;
  private readonly servers: HttpServer[] = [];
  private readonly streams = new Set<ServerResponse>();

  static async start(): Promise<MockCluster> {
    const cluster = new MockCluster();
    const driver = new Router().on("GET", "/volumes", () => json(cluster.volumes));
    cluster.url = `http://127.0.0.1:${await cluster.serve(cluster.coreApi(), 0, "127.0.0.1")}`;
    cluster.idleAgentPort = await cluster.serve(agentApi(() => []));
    await cluster.serve(driver, volumesPort);
    return cluster;
  }

  /** The console's settings for this cluster. */
  get settings(): Record<string, string> {
    return {
      CONSOLE_MESOS_URLS: this.url,
      CONSOLE_MARATHON_URLS: this.url,
      CONSOLE_CHRONOS_URLS: this.url,
      CONSOLE_EDGE_URLS: this.url,
      ...(this.backups && { CONSOLE_BACKUP_URL: this.url }),
      ...(this.monitoring && { CONSOLE_PROMETHEUS_URLS: this.url, CONSOLE_ALERTMANAGER_URLS: this.url }),
      CONSOLE_CLUSTER: "demo",
      CONSOLE_FRONT_DOOR: "https://cluster.example",
      CONSOLE_MACHINES: "ops100=127.0.0.1",
    };
  }

  /** A half-allocated agent, whose API reports no tasks. */
  agent(number: number, port = this.idleAgentPort): Agent {
    return {
      id: `S${number}`,
      hostname: `10.0.${Math.floor(number / 200)}.${(number % 200) + 20}`,
      port,
      pid: `slave(1)@${this.slaveAddress}:${port}`,
      active: true,
      version: "1.11.0",
      registered_time: 0,
      attributes: { machine: `slave-${String(number).padStart(3, "0")}`, zone: `zone-${(number % 3) + 1}` },
      resources: { cpus: 8, mem: 16_384, disk: 102_400 },
      used_resources: { cpus: 4, mem: 8_192, disk: 1_024 },
      ...{ TASK_STAGING: 0, TASK_STARTING: 0, TASK_RUNNING: 25 },
    };
  }

  /** An agent whose API serves its share of `tasks`. */
  async startAgent(number: number): Promise<Agent> {
    const api = agentApi(() => this.tasks.filter(({ agentId }) => agentId === `S${number}`));
    return this.agent(number, await this.serve(api));
  }

  /** Replaces an app, and emits an event for it. */
  change(app: App): void {
    this.apps.set(app.id, app);
    this.emit(app.id, { taskStatus: "TASK_RUNNING" });
  }

  /** Emits a task's status update on the event stream. */
  emit(
    appId: string,
    status: {
      taskStatus: string;
      message?: string;
      host?: string;
      taskId?: string;
      slaveId?: string;
      stagedAt?: string;
    },
  ): void {
    const event = { eventType: "status_update_event", timestamp: new Date().toISOString(), appId, ...status };
    for (const stream of this.streams) stream.write(`event: status_update_event\ndata: ${JSON.stringify(event)}\n\n`);
  }

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.close(0)));
  }

  private async serve(router: Router, port = 0, host = this.slaveAddress): Promise<number> {
    const server = await listen(
      (request, response) => {
        this.requests.push(`${request.method} ${request.url?.split("?")[0]}`);
        void router.handle(request, response);
      },
      port,
      host,
    );
    this.servers.push(server);
    return server.port;
  }

  private coreApi(): Router {
    const leader = () => json({ leader: new URL(this.url).host });
    const versionsOf = (id = "") => [...this.apps.values(), ...this.oldVersions].filter((app) => app.id === `/${id}`);
    const jobOf = ({ params }: Context) => this.jobs.find(({ name }) => name === params.name);
    const definitionOf = ({ state: _, runs: __, status: ___, ...definition }: MockJob) => definition;
    const statusOf = (job: MockJob) => ({
      ...statusFromSummary({ ...job, state: job.state ?? "idle" }, job, job.runs ?? []),
      ...job.status,
    });
    return addMonitoring(new Router(), () => this.monitoring)
      .on("GET", "/health", () => json({ problems: this.routeProblems }))
      .on("GET", "/traffic/*app", () => json(this.traffic))
      .on("GET", "/status", () => json(this.backups ?? {}, this.backups ? 200 : 503))
      .on("GET", "/ping", () => text("pong"))
      .on("GET", "/weights", () => json([]))
      .on("GET", "/metrics/snapshot", () =>
        json({ "master/elected": Number(this.isElected), "master/tasks_running": 3 }),
      )
      .on("GET", "/state-summary", () => json({ slaves: this.agents }))
      .on("GET", "/slaves", ({ query }) =>
        json({ slaves: this.agents.filter(({ id }) => id === query.get("slave_id")) }),
      )
      .on("GET", "/tasks", () => json({ tasks: this.tasks.map(masterView) }))
      .on("GET", "/registrar(1)/registry", () => json(this.registry))
      .on("GET", "/v2/info", () => json({ frameworkId }))
      .on("GET", "/v2/leader", leader)
      .on("GET", "/v2/queue", () => json({ queue: this.queue }))
      .on("GET", "/v2/deployments", () => json(this.deployments))
      .on("GET", "/v2/routes", () => json(this.routes()))
      .on("GET", "/v2/pods/::status", () => json(this.pods))
      .on("GET", "/v2/pods/*id", ({ params: { id = "" } }) => {
        const pod = this.pods.find((each) => each.id === `/${id.split("::")[0]}`);
        if (!pod) return json({ message: "no such pod" }, 404);
        return json(id.endsWith("::versions") ? [(pod.spec as App).version] : pod);
      })
      .on("GET", "/v2/persistent-volumes", () => json({ volumes: this.persistentVolumes }))
      .on("GET", "/v2/apps", () => json({ apps: [...this.apps.values()].map(({ tasks: _, ...app }) => app) }))
      .on("GET", "/v2/apps/*id/versions", ({ params }) =>
        json({ versions: versionsOf(params.id).map(({ version }) => version) }),
      )
      .on("GET", "/v2/apps/*id/versions/:version", ({ params }) =>
        json(versionsOf(params.id).find(({ version }) => version === params.version)),
      )
      .on("GET", "/v2/apps/*id", ({ params: { id } }) => {
        const app = this.apps.get(`/${id}`);
        return app ? json({ app }) : json({ message: `App '/${id}' does not exist` }, 404);
      })
      .on("PUT", "/v2/apps/*id", () =>
        json({ message: "Object is not valid", details: [{ path: "/cpus", errors: ["got -1.0"] }] }, 422),
      )
      .on("GET", "/v2/events", (context) => this.events(context))
      .on("GET", "/v1/scheduler/leader", leader)
      .on("GET", "/v1/scheduler/jobs", () => json(this.jobs.map(definitionOf)))
      .on("GET", "/v1/scheduler/jobs/summary", () =>
        json({
          jobs: this.jobs.map(({ name, state = "idle", schedule, disabled }) => ({ name, state, schedule, disabled })),
        }),
      )
      .on("GET", "/v1/scheduler/jobs/status", () => json({ jobs: this.jobs.map(statusOf) }))
      .on("GET", "/v1/scheduler/job/stat/:name", (context) => json({ taskStatHistory: jobOf(context)?.runs ?? [] }))
      .on("GET", "/v1/scheduler/job/:name", (context) => {
        const job = jobOf(context);
        return job ? json(definitionOf(job)) : json({ message: "Job not found" }, 400);
      })
      .on("PUT", "/v1/scheduler/job/:name", () => json({}));
  }

  private routes(): RouteReport {
    const served = ({ id, version, container }: App) => {
      const problems = this.routeProblems.filter(({ appId }) => appId === id);
      const isServed = container !== undefined && problems.every((problem) => problem.isServed);
      const hosts = isServed ? (this.hosts[id] ?? [appHostName(id, "cluster.example")]) : [];
      const ports = isServed ? (container.portMappings ?? []).map(({ servicePort }) => servicePort) : [];
      return [id, { version, hosts, ports, problems }];
    };
    const workloads = [...this.apps.values(), ...this.pods.map(({ spec }) => spec as App)];
    return { workloads: Object.fromEntries(workloads.map(served)) };
  }

  private events({ response }: Context): undefined {
    response.writeHead(200, { "Content-Type": "text/event-stream" });
    response.flushHeaders();
    this.streams.add(response);
    response.on("close", () => this.streams.delete(response));
  }
}
