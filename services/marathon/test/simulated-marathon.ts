import { Agent } from "node:http";
import type { Leadership } from "@drover/lib/framework/leadership";
import type { Json } from "@drover/lib/framework/test/call-json";
import { sendRequest } from "@drover/lib/http/client";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import type { MasterDetector } from "@drover/lib/mesos/master-detector";
import { vi } from "vitest";
import { apiListener } from "../api/api-server";
import { EventBus } from "../events/event-bus";
import { Leader } from "../leader/leader";
import { readSettings, type Settings } from "../settings";
import { Store } from "../state/store";
import { MemoryZookeeper } from "./memory-zookeeper";
import { agentsOf, SimulatedMesos } from "./simulated-mesos";

const address = "127.0.0.1:8080";

/**
 * The real API, leader and store on a mock Mesos and ZooKeeper, with a fake clock. The test file must replace
 * `@drover/lib/mesos/scheduler` with `simulated-mesos` through `vi.mock`.
 */
export class SimulatedMarathon {
  readonly mesos = new SimulatedMesos();
  readonly zookeeper = new MemoryZookeeper();
  readonly log = createLogger("marathon", "silent");
  private readonly leadership: Leadership<Leader> = { address };
  private readonly agent = new Agent({ keepAlive: true });
  private readonly fatalErrors: string[] = [];
  private http: HttpServer | undefined;

  private constructor(private readonly settings: Settings) {}

  static async start(environment: Record<string, string> = {}): Promise<SimulatedMarathon> {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance"] });
    const { settings } = readSettings({
      MARATHON_MASTER: "master:5050",
      MARATHON_ENABLE_FEATURES: "external_volumes,task_killing",
      MARATHON_MIN_REVIVE_OFFERS_INTERVAL: "200",
      ...environment,
    });
    const marathon = new SimulatedMarathon(settings);
    const { leadership, log } = marathon;
    marathon.http = await listen(apiListener({ settings, address, leadership, log, abdicate() {} }), 0, "127.0.0.1");
    await marathon.failOver();
    return marathon;
  }

  get url(): string {
    return `http://127.0.0.1:${this.http?.port}`;
  }

  get leader(): Leader {
    return this.leadership.leader as Leader;
  }

  /** Replaces the leader with one that knows only what is in ZooKeeper. */
  async failOver(): Promise<void> {
    const { settings, log } = this;
    this.leadership.leader?.close();
    const limits = { maxNodeBytes: 1_024_000, compressAboveBytes: 65_536, maxVersions: settings.zk_max_versions };
    this.leadership.leader = await Leader.start({
      settings,
      log,
      store: new Store(this.zookeeper.client, "/state", limits, log),
      detector: this.mesos as unknown as MasterDetector,
      events: new EventBus(),
      onFatal: (reason) => this.fatalErrors.push(reason),
    });
    this.leader.framework.agents = async () => agentsOf(this.mesos);
  }

  async call(method: string, path: string, json?: unknown): Promise<{ status: number; body: Json }> {
    const options = { method, json, agent: this.agent, timeoutMs: 60_000 };
    const { status, body } = await sendRequest(`${this.url}${path}`, options);
    return { status, body: JSON.parse(body || "null") };
  }

  /** @returns the response body @throws Error unless the request succeeds */
  async ok(method: string, path: string, body?: unknown): Promise<Json> {
    const response = await this.call(method, path, body);
    if (response.status >= 300)
      throw new Error(`${method} ${path}: ${response.status} ${JSON.stringify(response.body)}`);
    return response.body;
  }

  /** Advances the clock, with offers every second. Launched tasks start; killed tasks do not exit. */
  async advance(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      for (const task of this.mesos.inState("TASK_STAGING")) this.mesos.update(task, "TASK_RUNNING");
      await vi.advanceTimersByTimeAsync(500);
      this.mesos.offer();
      await vi.advanceTimersByTimeAsync(500);
    }
    if (this.fatalErrors.length > 0) throw new Error(this.fatalErrors.join("; "));
  }

  /** Advances the clock, and ends killed tasks, until no deployment is left and no task is starting or stopping. */
  async settle(): Promise<void> {
    for (let round = 0; round < 20; round++) {
      for (const task of this.mesos.inState("TASK_KILLING")) this.mesos.update(task, "TASK_KILLED");
      await this.advance(4);
      const isSteady = this.mesos.live.every(({ state }) => state === "TASK_RUNNING");
      if (isSteady && this.leader.state.deployments.size === 0) return;
    }
    throw new Error(`deployments did not finish: ${JSON.stringify(await this.ok("GET", "/v2/deployments"))}`);
  }

  async close(): Promise<void> {
    this.leadership.leader?.close();
    vi.useRealTimers();
    this.agent.destroy();
    await this.http?.close();
  }
}
