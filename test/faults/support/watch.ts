import { setTimeout as delay } from "node:timers/promises";
import { Load } from "../../cluster/support/load";
import { type Cluster, type Led, led } from "./cluster";
import { Ledger } from "./ledger";

const timeoutSeconds = 3_600;
const writeEveryMs = 300;
const defineEveryMs = 5_000;
const askEveryMs = 500;

/** In the names of apps and jobs that are made only to be looked for afterwards. */
const idleMark = "idle";

/** What users of a cluster see while something happens to it. */
export class Watch {
  /** Pages of an app, asked for ten times a second. */
  readonly pages: Load;
  /** Rows whose writing was acknowledged. */
  readonly acknowledged: string[] = [];
  /** Names of apps and of jobs whose creation was acknowledged. None of them runs. */
  readonly defined = { apps: [] as string[], jobs: [] as string[] };
  /** The sum of the times in which nobody could be told who leads, in seconds. */
  readonly leaderless: Record<Led, number> = { mesos: 0, marathon: 0, chronos: 0 };
  private isOver = false;
  private readonly running: Promise<unknown>;

  constructor(private readonly cluster: Cluster) {
    this.pages = new Load({ request: (...question) => cluster.door.request(...question) }, Ledger.app, timeoutSeconds);
    this.running = Promise.all([this.write(), this.define(), ...led.map((service) => this.ask(service))]);
  }

  private async write(): Promise<void> {
    const name = Date.now().toString(36);
    for (let i = 0; !this.isOver; i++) {
      const row = `${name}-${i}`;
      const answer = await this.cluster.door.request(Ledger.app, `/rows/${row}`).catch(() => undefined);
      if (answer?.status === 200) this.acknowledged.push(row);
      await delay(writeEveryMs);
    }
  }

  private async define(): Promise<void> {
    const post = (service: Led, path: string, body: object) =>
      this.cluster.door.request(service, path, { method: "POST", body, password: true, timeoutSeconds: 3 }).then(
        ({ status }) => status < 300,
        () => false,
      );
    while (!this.isOver) {
      const name = `${idleMark}-${Date.now().toString(36)}`;
      const app = { id: `/${idleMark}/${name}`, cmd: "true", instances: 0, portDefinitions: [] };
      if (await post("marathon", "/v2/apps", app)) this.defined.apps.push(app.id);
      const job = { name, command: "true", schedule: "R1/2099-01-01T00:00:00Z/PT1H" };
      if (await post("chronos", "/v1/scheduler/iso8601", job)) this.defined.jobs.push(name);
      await delay(defineEveryMs);
    }
  }

  /** Apps and jobs that were acknowledged and are not there. The others are removed. */
  async lostDefinitions(): Promise<string[]> {
    const { door } = this.cluster;
    const { apps } = await door.marathon<{ apps: { id: string }[] }>("/v2/apps");
    const { body } = await door.request("chronos", "/v1/scheduler/jobs", { password: true });
    const jobs = (JSON.parse(body) as { name: string }[]).map(({ name }) => name);
    const remove = { method: "DELETE", password: true };
    await door.request("marathon", `/v2/groups/${idleMark}?force=true`, remove);
    for (const job of jobs.filter((name) => name.startsWith(idleMark))) {
      await door.request("chronos", `/v1/scheduler/job/${job}`, remove);
    }
    const there = new Set([...apps.map(({ id }) => id), ...jobs]);
    return [...this.defined.apps, ...this.defined.jobs].filter((name) => !there.has(name));
  }

  private async ask(service: Led): Promise<void> {
    while (!this.isOver) {
      const asked = Date.now();
      const isLed = await this.cluster.leader(service).then(
        () => true,
        () => false,
      );
      await delay(askEveryMs);
      if (!isLed) this.leaderless[service] += (Date.now() - asked) / 1000;
    }
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all([this.pages.stop(), this.running]);
  }
}
