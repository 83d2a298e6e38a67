import { randomInt } from "node:crypto";
import type { ServerResponse } from "node:http";
import { json, text } from "@drover/lib/http/reply";
import { type Context, Router } from "@drover/lib/http/router";
import { type HttpServer, listen } from "@drover/lib/http/server";
import type { RouteProblem } from "@drover/lib/marathon/route-problem";
import type { App, QueueEntry } from "@drover/lib/marathon/types";
import { volumesPort } from "@drover/lib/ports";
import type { VolumeReport } from "@drover/lib/volume-report";
import type { ChronosJob } from "../live/jobs-watch";
import type { Registry } from "../live/lost-slaves";
import type { Agent } from "../live/slaves-watch";

/** Mesos, Marathon and Chronos at one address, as far as the console asks them; a test changes what they answer. */
export class ClusterDouble {
  /** What has passed to each app, whoever asks. */
  readonly traffic = { requests: 0, errors: 0, answerMs: 0 };
  routeProblems: RouteProblem[] = [];
  readonly apps = new Map<string, App>();
  queue: QueueEntry[] = [];
  agents: Agent[] = [];
  registry: Registry = {};
  jobs: ChronosJob[] = [];
  volumes: VolumeReport = { volumes: [], snapshots: [] };
  /** Where a slave is whose volume driver answers: its port is the same everywhere, so that the address is this test's own. */
  readonly slaveAddress = `127.${process.pid & 127}.${randomInt(256)}.${randomInt(1, 255)}`;
  private driver: HttpServer | undefined;
  /** `GET /v2/apps`, … in the order in which they came. */
  readonly asked: string[] = [];
  private readonly streams = new Set<ServerResponse>();

  private constructor(private readonly server: { current?: HttpServer }) {}

  static async start(): Promise<ClusterDouble> {
    const double = new ClusterDouble({});
    const router = double.router();
    double.server.current = await listen((request, response) => {
      double.asked.push(`${request.method} ${request.url?.split("?")[0]}`);
      void router.handle(request, response);
    }, 0);
    const driver = new Router().on("GET", "/volumes", () => json(double.volumes));
    double.driver = await listen(driver.handle, volumesPort, double.slaveAddress);
    return double;
  }

  get url(): string {
    return `http://127.0.0.1:${this.server.current?.port}`;
  }

  /** What `CONSOLE_*` says of it. */
  get settings(): Record<string, string> {
    return {
      CONSOLE_MESOS_URLS: this.url,
      CONSOLE_MARATHON_URLS: this.url,
      CONSOLE_CHRONOS_URLS: this.url,
      CONSOLE_EDGE_URLS: this.url,
      CONSOLE_CLUSTER: "test",
      CONSOLE_FRONT_DOOR: "https://cluster.example",
      CONSOLE_MACHINES: "ops100=127.0.0.1",
    };
  }

  /** Changes an app, and tells it on the event stream. */
  change(app: App): void {
    this.apps.set(app.id, app);
    this.tell(app.id, { taskStatus: "TASK_RUNNING" });
  }

  /** Tells on the event stream what happened to one of an app's tasks. */
  tell(appId: string, status: { taskStatus: string; message?: string; host?: string }): void {
    const event = { eventType: "status_update_event", timestamp: new Date().toISOString(), appId, ...status };
    for (const stream of this.streams) stream.write(`event: status_update_event\ndata: ${JSON.stringify(event)}\n\n`);
  }

  async stop(): Promise<void> {
    await this.server.current?.close(0);
    await this.driver?.close(0);
  }

  private router(): Router {
    const leader = () => json({ leader: new URL(this.url).host });
    return new Router()
      .on("GET", "/health", () => json({ problems: this.routeProblems }))
      .on("GET", "/ping", () => text("pong"))
      .on("GET", "/weights", () => json([]))
      .on("GET", "/state-summary", () => json({ slaves: this.agents }))
      .on("GET", "/registrar(1)/registry", () => json(this.registry))
      .on("GET", "/metrics/snapshot", () => json({ "slave/uptime_secs": 3_600 }))
      .on("GET", "/traffic/*app", () => json(this.traffic))
      .on("GET", "/v2/leader", leader)
      .on("GET", "/v2/queue", () => json({ queue: this.queue }))
      .on("GET", "/v2/deployments", () => json([]))
      .on("GET", "/v2/apps", () => json({ apps: [...this.apps.values()].map(({ tasks: _, ...app }) => app) }))
      .on("GET", "/v2/apps/*id/versions", ({ params: { id } }) =>
        json({ versions: [this.apps.get(`/${id}`)?.version, "2024-01-01T00:00:00.000Z"] }),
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
      .on("GET", "/v1/scheduler/jobs", () => json(this.jobs))
      .on("GET", "/v1/scheduler/jobs/summary", () =>
        json({ jobs: this.jobs.map(({ name }) => ({ name, state: "idle" })) }),
      )
      .on("PUT", "/v1/scheduler/job/:name", () => json({}));
  }

  private events({ response }: Context): undefined {
    response.writeHead(200, { "Content-Type": "text/event-stream" });
    response.flushHeaders();
    this.streams.add(response);
    response.on("close", () => this.streams.delete(response));
  }
}

/** An agent that is half in use. @param address where it is, if anywhere */
export function anAgent(number: number, address?: string): Agent {
  const hostname = `10.0.${Math.floor(number / 200)}.${(number % 200) + 20}`;
  return {
    id: `S${number}`,
    hostname,
    port: 5051,
    pid: `slave(1)@${address ?? hostname}:5051`,
    active: true,
    registered_time: 0,
    attributes: { machine: `slave-${String(number).padStart(3, "0")}`, zone: `zone-${(number % 3) + 1}` },
    resources: { cpus: 8, mem: 16_384, disk: 100_000 },
    used_resources: { cpus: 4, mem: 8_192, disk: 1_000 },
    ...{ TASK_STAGING: 0, TASK_STARTING: 0, TASK_RUNNING: 25 },
  };
}
