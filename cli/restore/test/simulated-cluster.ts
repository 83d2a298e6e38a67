import { containerPathOf, selectPersistentVolumes } from "@drover/lib/backup/persistent-volumes";
import { sendRequest } from "@drover/lib/http/client";
import { type HttpServer, listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { MarathonClient } from "@drover/lib/marathon/client";
import type { AskChronos } from "@drover/lib/remote/chronos";
import { apiListener } from "../../../services/chronos/api/api-server";
import type { Leader } from "../../../services/chronos/leader/leader";
import { readSettings } from "../../../services/chronos/settings";
import { SimulatedChronos } from "../../../services/chronos/test/simulated-chronos";
import { MemoryZookeeper } from "../../../services/marathon/test/memory-zookeeper";
import { SimulatedMarathon } from "../../../services/marathon/test/simulated-marathon";
import { applyPlan } from "../apply";
import { type Definitions, isChange } from "../definitions";
import { zookeeperJournal } from "../journal";
import { readLiveDefinitions } from "../live-definitions";
import { type Plan, planRestore, stepsOf } from "../plan";
import type { Selection } from "../selection";
import type { RestoreSource, RestoreTarget } from "../types";

const everything: Selection = {
  apps: [],
  jobs: [],
  volumes: [],
  sharedVolume: false,
  skip: [],
  deleteData: [],
  prune: false,
};

/** The action of each step that changes something, by the step's name. */
export function changesIn(plan: Plan): Record<string, string> {
  return Object.fromEntries(
    stepsOf(plan)
      .filter(isChange)
      .map(({ name, action }) => [name, action]),
  );
}

/**
 * The real APIs of Marathon and Chronos on a mock Mesos, with a fake clock. A volume is one string. The test file must
 * mock the scheduler driver as {@link SimulatedMarathon} says.
 */
export class SimulatedCluster {
  readonly volumes = new Map<string, string>();
  /** The content of persistent volumes, by persistence id. */
  readonly persistent = new Map<string, string>();
  readonly zookeeper = new MemoryZookeeper();
  declared: Definitions = { groups: [], apps: [], pods: [], jobs: [] };
  /** Called before and after every request or copy that changes something. It can throw to interrupt a restore. */
  onChange: (what: string) => void = () => {};
  /** Why no block volume can be written. */
  volumeProblem: string | undefined;
  readonly client: MarathonClient;

  private constructor(
    readonly key: string,
    readonly marathon: SimulatedMarathon,
    readonly chronos: SimulatedChronos,
    private readonly chronosServer: HttpServer,
  ) {
    this.client = new MarathonClient({
      urls: ["http://marathon"],
      exchange: async ({ pathname, search }, { method, body }) => {
        // Time passes whenever a restore polls.
        if (/^\/v2\/(deployments|persistent-volumes)$/.test(pathname)) await this.step();
        const answer = await marathon.call(method, pathname + search, body);
        return { status: answer.status, body: answer.body === null ? "" : JSON.stringify(answer.body) };
      },
    });
  }

  static async start(key: string): Promise<SimulatedCluster> {
    const marathon = await SimulatedMarathon.start({
      MARATHON_ENABLE_FEATURES: "external_volumes,task_killing,secrets",
      MARATHON_SECRETS_KEY: key,
    });
    const chronos = await SimulatedChronos.start();
    const address = "127.0.0.1:4400";
    const leader = { registry: chronos.registry, statistics: { forget() {} }, kill() {} } as unknown as Leader;
    const settings = readSettings([], { CHRONOS_MASTER: "master:5050", CHRONOS_SECRETS_KEY: key });
    const log = createLogger("chronos", "silent");
    const server = await listen(
      apiListener({ settings, address, leadership: { address, leader }, log }),
      0,
      "127.0.0.1",
    );
    return new SimulatedCluster(key, marathon, chronos, server);
  }

  readonly askChronos: AskChronos = (method, path, json) =>
    sendRequest(new URL(`http://127.0.0.1:${this.chronosServer.port}${path}`), { method, json, timeoutMs: 60_000 });

  async deploy(...apps: object[]): Promise<void> {
    await this.marathon.ok("PUT", "/v2/apps?partialUpdate=false&force=true", apps);
    await this.marathon.settle();
  }

  /** The ids of the tasks that Mesos runs. */
  tasks(appName = ""): string[] {
    return this.marathon.mesos.live.map(({ id }) => id).filter((id) => id.startsWith(appName));
  }

  definitions(): Promise<Definitions> {
    return readLiveDefinitions(this.client, this.askChronos);
  }

  async backUp(): Promise<RestoreSource> {
    // The file name stands for the volume's content.
    const blockVolumes = [...this.volumes].map(([name, file]) => {
      return { name, file, bytes: 1, sizeGb: 1, fs: "ext4" as const, encrypted: false };
    });
    const instances = (await this.client.persistentVolumes()) ?? [];
    const inventory = {
      volumes: [],
      instances,
      registered: new Set<string>(),
      connected: new Set(instances.map(({ host }) => host)),
    };
    const persistentVolumes = selectPersistentVolumes(inventory, []).volumes.flatMap(({ persistenceId, facts }) => {
      const file = this.persistent.get(persistenceId);
      return file === undefined ? [] : { ...facts, file, bytes: 1 };
    });
    const createdAt = new Date().toISOString();
    const sharedVolume = { file: "shared", bytes: 1 };
    return {
      manifest: {
        format: 2,
        id: createdAt,
        environment: "test",
        cluster: this.key,
        createdAt,
        sharedVolume,
        blockVolumes,
        persistentVolumes,
        notSaved: [],
      },
      definitions: await this.definitions(),
      secretsKey: this.key,
    };
  }

  plan(source: RestoreSource, selection: Partial<Selection> = {}): Promise<Plan> {
    return planRestore(source, this.target(source), { ...everything, ...selection });
  }

  /** Plans and applies a restore, and expects all its deployments to finish. */
  async restore(source: RestoreSource, selection: Partial<Selection> = {}): Promise<Plan> {
    const plan = await this.plan(source, selection);
    const unhealthy = await this.apply(plan, source);
    if (unhealthy.length > 0) throw new Error(unhealthy.join("; "));
    return plan;
  }

  apply(plan: Plan, source: RestoreSource): Promise<string[]> {
    return applyPlan(plan, this.target(source), { timeoutMs: 60_000, intervalMs: 1, progress() {} });
  }

  async close(): Promise<void> {
    await this.marathon.close();
    await this.chronosServer.close();
  }

  private async step(): Promise<void> {
    const { mesos } = this.marathon;
    for (const task of mesos.inState("TASK_KILLING")) mesos.update(task, "TASK_KILLED");
    await this.marathon.advance(1);
  }

  private async observed<T>(what: string, work: () => Promise<T>): Promise<T> {
    const isChange = !/^GET|dryRun/.test(what);
    if (isChange) this.onChange(`before ${what}`);
    const result = await work();
    if (isChange) this.onChange(`after ${what}`);
    return result;
  }

  private target({ manifest }: RestoreSource): RestoreTarget {
    const marathon = new MarathonClient(this.client.options);
    marathon.call = (method, path, options) =>
      this.observed(`${method} ${path} ${JSON.stringify(options?.query)}`, () =>
        this.client.call(method, path, options),
      );
    return {
      marathon,
      link: { dial: () => Promise.reject(new Error("the simulated agents have no sandboxes")) },
      machineName: (address) => address,
      chronos: (method, path, body) => this.observed(`${method} ${path}`, () => this.askChronos(method, path, body)),
      journal: zookeeperJournal((work) => work(this.zookeeper.client)),
      secretsKey: this.key,
      declared: this.declared,
      hasSharedVolume: true,
      isOrigin: manifest.cluster === this.key,
      usedBlockVolumes: async () => [...this.volumes.keys()],
      restoreBlockVolume: ({ name, file }) =>
        this.observed(`volume ${name}`, async () => {
          const users = this.marathon.mesos.live.filter(({ info }) =>
            JSON.stringify(info.container ?? "").includes(name),
          );
          if (users.length > 0) throw new Error(`${name} is in use`);
          this.volumes.set(name, "half written");
          this.onChange(`during volume ${name}`);
          this.volumes.set(name, file);
        }),
      restorePersistentVolume: ({ path, file }, { instanceId, persistenceIds }) =>
        this.observed(`persistent volume ${file}`, async () => {
          const id = persistenceIds.find((each) => containerPathOf(each) === path) ?? "";
          if (!this.marathon.mesos.volumeIds.includes(id)) throw new Error(`Mesos has no volume ${id}`);
          if (this.tasks(instanceId).length > 0) throw new Error(`${id} is in use`);
          this.persistent.set(id, file);
        }),
      blockVolumeProblem: async () => this.volumeProblem,
      overwrittenSharedFiles: async () => [],
      restoreSharedVolume: () => this.observed("shared volume", async () => {}),
    };
  }
}
