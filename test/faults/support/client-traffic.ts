import { setTimeout as delay } from "node:timers/promises";
import { Load } from "../../cluster/support/load";
import { type ElectedService, electedServices, type FaultCluster } from "./cluster";
import { Ledger } from "./ledger";

const timeoutSeconds = 3_600;
const writeEveryMs = 300;
const defineEveryMs = 5_000;
const leaderPollMs = 500;

/** Part of the names of apps and jobs that exist only to be checked for afterwards. */
const idlePrefix = "idle";

/** Client traffic during a fault, and its results. */
export class ClientTraffic {
  /** Requests to an app, ten a second. */
  readonly pages: Load;
  /** Rows whose insert was acknowledged. */
  readonly acknowledged: string[] = [];
  /** The apps and jobs whose creation was acknowledged. None of them runs. */
  readonly defined = { apps: [] as string[], jobs: [] as string[] };
  /** The total time without a reachable leader, in seconds. */
  readonly leaderless: Record<ElectedService, number> = { mesos: 0, marathon: 0, chronos: 0 };
  private readonly stopping = new AbortController();
  private readonly running: Promise<unknown>;

  constructor(private readonly cluster: FaultCluster) {
    this.pages = new Load({ request: (...args) => cluster.frontDoor.request(...args) }, Ledger.app, timeoutSeconds);
    this.running = Promise.all([
      this.write(),
      this.define(),
      ...electedServices.map((service) => this.watchLeader(service)),
    ]);
  }

  private async write(): Promise<void> {
    const name = Date.now().toString(36);
    for (let i = 0; !this.stopping.signal.aborted; i++) {
      const row = `${name}-${i}`;
      const response = await this.cluster.frontDoor.request(Ledger.app, `/rows/${row}`).catch(() => undefined);
      if (response?.status === 200) this.acknowledged.push(row);
      await delay(writeEveryMs);
    }
  }

  private async define(): Promise<void> {
    const post = (service: ElectedService, path: string, body: object) =>
      this.cluster.frontDoor.request(service, path, { method: "POST", body, password: true, timeoutSeconds: 3 }).then(
        ({ status }) => status < 300,
        () => false,
      );
    while (!this.stopping.signal.aborted) {
      const name = `${idlePrefix}-${Date.now().toString(36)}`;
      const app = { id: `/${idlePrefix}/${name}`, cmd: "true", instances: 0, portDefinitions: [] };
      if (await post("marathon", "/v2/apps", app)) this.defined.apps.push(app.id);
      const job = { name, command: "true", schedule: "R1/2099-01-01T00:00:00Z/PT1H" };
      if (await post("chronos", "/v1/scheduler/iso8601", job)) this.defined.jobs.push(name);
      await delay(defineEveryMs, undefined, { signal: this.stopping.signal }).catch(() => {});
    }
  }

  /** Returns the acknowledged apps and jobs that are missing, and deletes the rest. */
  async lostDefinitions(): Promise<string[]> {
    const { frontDoor } = this.cluster;
    const { apps } = await frontDoor.marathon<{ apps: { id: string }[] }>("/v2/apps");
    const { body } = await frontDoor.request("chronos", "/v1/scheduler/jobs", { password: true });
    const jobs = (JSON.parse(body) as { name: string }[]).map(({ name }) => name);
    const remove = { method: "DELETE", password: true };
    await frontDoor.request("marathon", `/v2/groups/${idlePrefix}?force=true`, remove);
    for (const job of jobs.filter((name) => name.startsWith(idlePrefix))) {
      await frontDoor.request("chronos", `/v1/scheduler/job/${job}`, remove);
    }
    const existing = new Set([...apps.map(({ id }) => id), ...jobs]);
    return [...this.defined.apps, ...this.defined.jobs].filter((name) => !existing.has(name));
  }

  private async watchLeader(service: ElectedService): Promise<void> {
    while (!this.stopping.signal.aborted) {
      const startedMs = Date.now();
      const hasLeader = await this.cluster.leader(service).then(
        () => true,
        () => false,
      );
      await delay(leaderPollMs);
      if (!hasLeader) this.leaderless[service] += (Date.now() - startedMs) / 1000;
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all([this.pages.stop(), this.running]);
  }
}
