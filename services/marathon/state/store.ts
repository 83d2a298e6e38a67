import { inChunks } from "@drover/lib/framework/in-chunks";
import type { Logger } from "@drover/lib/log";
import type { Canary, CanarySettings, CanaryTraffic } from "@drover/lib/marathon/canary-types";
import type { Instance } from "@drover/lib/marathon/model/instance";
import type { GroupInfo, Root } from "@drover/lib/marathon/model/root";
import type { RunSpec } from "@drover/lib/marathon/model/run-spec";
import { isVersion } from "@drover/lib/marathon/model/timestamp";
import { dataFormat, decode, encode, type HistoryRecord, type NodeLimits } from "@drover/lib/marathon/stored-data";
import type { AppDefinition, TaskFailure } from "@drover/lib/marathon/types";
import type { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import { claimFormat } from "@drover/lib/zookeeper/format-version";
import { NodeWriter } from "@drover/lib/zookeeper/node-writer";
import type { AppChange } from "../deployments/plan";
import { recordOf, stateAt } from "./history";
import { bucketNames, StatePaths } from "./paths";

/** A user's request to destroy the persistent volumes of an instance. */
export interface ReleaseRequest {
  instanceId: string;
  role: string;
  /** ISO 8601. */
  requestedAt: string;
}

/** A running deployment. Its changes are in the history record with the same version. */
interface SavedDeployment {
  id: string;
  version: string;
}

interface EncodedDefinition {
  id: string;
  isNew: boolean;
  version: string;
  data: Buffer;
}

export interface StoredDeployment {
  id: string;
  version: string;
  changes: AppChange[];
}

/** An app's new definition in a canary. */
export interface Candidate {
  app: AppDefinition;
  /** The app when the canary started. */
  base: { configVersion: string; instances: number };
  /** The number of canary instances. */
  canaries: number;
  /** The dependencies whose canary instances must be up first. */
  after?: string[];
  /** Set when the canary ends. */
  traffic?: CanaryTraffic;
}

export interface StoredCanary extends Pick<Canary, "version" | "reason" | "failedTask" | "deploymentId"> {
  settings: CanarySettings;
  candidates: Candidate[];
  outcome?: Exclude<Canary["state"], "starting" | "watching">;
  /** ISO 8601. */
  endedAt?: string;
}

export interface StoredState {
  frameworkId?: string;
  root: Root;
  deployments: StoredDeployment[];
  /** Ids of deployments that cannot resume, because their history record is missing. */
  lostDeployments: string[];
  instances: Instance[];
  failures: TaskFailure[];
  releases: ReleaseRequest[];
  /** Oldest first. */
  canaries: StoredCanary[];
}

export interface StoreLimits extends NodeLimits {
  /** `--zk_max_versions`: how many versions are kept per app, and of the root group. */
  maxVersions: number;
}

/** Persists the leader's state in ZooKeeper. */
export class Store {
  private readonly writer: NodeWriter;
  private readonly paths: StatePaths;
  /** The latest changes to the desired state, oldest first. */
  private records: HistoryRecord[] = [];
  /** The versions of running deployments, by id. */
  private readonly running = new Map<string, string>();
  /** The versions that instances run, by instance id. A new leader needs those definitions. */
  private readonly inUse = new Map<string, Pick<Instance, "appId" | "version">>();

  constructor(
    private readonly client: ZookeeperClient,
    path: string,
    private readonly limits: StoreLimits,
    private readonly log?: Logger,
  ) {
    this.writer = new NodeWriter(client);
    this.paths = new StatePaths(path);
  }

  /**
   * @param rootGroup stored if there is no root group yet
   * @throws UnsupportedFormatError before any write, if a newer release wrote the data
   */
  async load(rootGroup: GroupInfo): Promise<StoredState> {
    await claimFormat(this.client, this.paths.root, dataFormat);
    for (const parent of this.paths.parents()) await this.client.mkdirp(parent);
    await Promise.all(this.paths.buckets().map((parent) => this.client.mkdirp(parent)));
    const rootPath = this.paths.group(rootGroup.id);
    if (!(await this.client.exists(rootPath))) await this.writer.put(rootPath, this.encode(rootGroup));
    this.records = (await this.readAll<HistoryRecord>(this.paths.history())).sort(byVersion);
    const newest = this.records.at(-1);
    // The previous leader may have crashed while applying it.
    if (newest) await this.apply(newest);
    const [framework, groups, saved, specs, instances, failures, releases, canaries] = await Promise.all([
      this.client.get(this.paths.framework()),
      this.readAll<GroupInfo>(this.paths.groups()),
      this.readAll<SavedDeployment>(this.paths.deployments()),
      this.loadSpecs(),
      this.readBuckets<Instance>(this.paths.instancesIn),
      this.readBuckets<TaskFailure>(this.paths.failuresIn),
      this.readAll<ReleaseRequest>(this.paths.releases()),
      this.readAll<StoredCanary>(this.paths.canaries()),
    ]);
    for (const { id, appId, version } of instances) this.inUse.set(id, { appId, version });
    const deployments = await Promise.all(saved.map((each) => this.loadDeployment(each)));
    const known = deployments.filter((each) => each !== undefined);
    for (const { id, version } of known) this.running.set(id, version);
    const lostDeployments = saved.map(({ id }) => id).filter((id) => !this.running.has(id));
    const frameworkId = framework.data.length > 0 ? framework.data.toString("utf8") : undefined;
    const root: Root = {
      specs: new Map(specs.map((spec) => [spec.id, spec])),
      groups: new Map(groups.map((group) => [group.id, group])),
    };
    return {
      ...(frameworkId ? { frameworkId } : {}),
      root,
      deployments: known,
      lostDeployments,
      instances,
      failures,
      releases,
      canaries: canaries.sort(byVersion),
    };
  }

  saveFrameworkId(id: string): Promise<void> {
    return this.writer.put(this.paths.framework(), Buffer.from(id));
  }

  /**
   * Commits a deployment and its target state. One small write is the commit point, after which a new leader resumes the
   * deployment. ZooKeeper's request size therefore does not limit the number of apps in a change.
   * @param cancelled the deployments that it replaces
   */
  async beginDeployment(deployment: StoredDeployment, before: Root, after: Root, cancelled: string[]): Promise<void> {
    const { id, version, changes } = deployment;
    const record = recordOf(version, changes, before, after);
    const recordPath = this.paths.historyRecord(version);
    const data = this.encode(record);
    // Encode everything first, so that nothing is written if a definition is too large.
    const definitions = changes.flatMap(({ id, from, to }) =>
      to ? { id, isNew: from === undefined, version: to.version, data: this.encode(to) } : [],
    );
    await inChunks(definitions, (definition) => this.saveVersion(definition));
    await this.writer.multi(
      [
        { type: "create", path: recordPath, data },
        { type: "create", path: this.paths.deployment(id), data: this.encode({ id, version }) },
        ...cancelled.map((each) => ({ type: "remove" as const, path: this.paths.deployment(each) })),
      ],
      () => this.client.exists(recordPath),
    );
    this.records.push(record);
    for (const each of cancelled) this.running.delete(each);
    this.running.set(id, version);
    await this.apply(record);
    await this.prune([]);
  }

  /** Removes a deployment and prunes the history. */
  async endDeployment({ id, changes }: { id: string; changes: readonly AppChange[] }): Promise<void> {
    this.running.delete(id);
    await this.prune(changes.map((change) => change.id));
    await this.writer.remove(this.paths.deployment(id));
  }

  /** The latest changes without gaps, oldest first. */
  get history(): readonly HistoryRecord[] {
    return this.records.filter(({ isDetached }) => !isDetached);
  }

  /** The record of a change. That of a running deployment is always kept. */
  recordAt(version: string): HistoryRecord | undefined {
    return this.records.find((record) => record.version === version);
  }

  /** The desired state at a version; undefined if it is unknown or was pruned. */
  async rootAt(version: string, now: Root): Promise<Root | undefined> {
    const past = stateAt(this.history, version, now);
    if (past === undefined) return undefined;
    const specs = new Map(now.specs);
    await inChunks([...past.specs], async ([id, wanted]) => {
      const spec = wanted === undefined ? undefined : await this.definitionOrEarlier(id, wanted);
      if (spec) specs.set(id, spec);
      else specs.delete(id);
    });
    return { specs, groups: past.groups };
  }

  /** Newest first. */
  async versionsOf(id: string): Promise<string[]> {
    return (await this.childrenOf(this.paths.app(id))).sort().reverse();
  }

  async definition(id: string, version: string): Promise<RunSpec | undefined> {
    return isVersion(version) ? this.tryRead(this.paths.appVersion(id, version)) : undefined;
  }

  private async removeApp(id: string): Promise<void> {
    const path = this.paths.app(id);
    const versions = await this.childrenOf(path);
    await Promise.all(versions.map((version) => this.writer.remove(`${path}/${version}`)));
    await this.writer.remove(path);
    await this.writer.remove(this.paths.failure(id));
  }

  saveInstance(instance: Instance): Promise<void> {
    this.inUse.set(instance.id, { appId: instance.appId, version: instance.version });
    return this.writer.put(this.paths.instance(instance.id), this.encode(instance));
  }

  removeInstance(id: string): Promise<void> {
    this.inUse.delete(id);
    return this.writer.remove(this.paths.instance(id));
  }

  saveFailure(failure: TaskFailure): Promise<void> {
    return this.writer.put(this.paths.failure(failure.appId), this.encode(failure));
  }

  saveRelease(request: ReleaseRequest): Promise<void> {
    return this.writer.put(this.paths.release(request.instanceId), this.encode(request));
  }

  removeRelease(instanceId: string): Promise<void> {
    return this.writer.remove(this.paths.release(instanceId));
  }

  async saveCanary(canary: StoredCanary): Promise<void> {
    await this.writer.put(this.paths.canary(canary.version), this.encode(canary));
  }

  removeCanary(version: string): Promise<void> {
    return this.writer.remove(this.paths.canary(version));
  }

  private async saveVersion({ id, isNew, version, data }: EncodedDefinition): Promise<void> {
    if (isNew) await this.writer.create(this.paths.app(id), Buffer.alloc(0));
    await this.writer.create(this.paths.appVersion(id, version), data);
  }

  /** Applies a record to the current versions and groups. Idempotent. */
  private async apply({ specs, groups }: HistoryRecord): Promise<void> {
    await inChunks(specs, ({ id, to }) => this.writer.put(this.paths.app(id), Buffer.from(to ?? "")));
    await inChunks(groups, ({ id, to }) =>
      to ? this.writer.put(this.paths.group(id), this.encode(to)) : this.writer.remove(this.paths.group(id)),
    );
  }

  /** Keeps the latest records and those of running deployments, then drops the versions that nothing needs. */
  private async prune(appIds: readonly string[]): Promise<void> {
    const running = new Set(this.running.values());
    const latest = new Set(this.history.slice(-Math.max(1, this.limits.maxVersions)));
    const outdated = this.records.filter((record) => !latest.has(record) && !running.has(record.version));
    const lastDropped = outdated.at(-1)?.version ?? "";
    this.records = this.records.filter((record) => !outdated.includes(record));
    for (const record of this.history.filter(({ version }) => version < lastDropped)) {
      record.isDetached = true;
      await this.writer.put(this.paths.historyRecord(record.version), this.encode(record));
    }
    const ids = new Set([...appIds, ...outdated.flatMap(({ specs }) => specs.map(({ id }) => id))]);
    await inChunks([...ids], (id) => this.dropOldVersions(id));
    await inChunks(outdated, ({ version }) => this.writer.remove(this.paths.historyRecord(version)));
  }

  /** Keeps the versions that the history or an instance references, and the latest versions of an existing app. */
  private async dropOldVersions(id: string): Promise<void> {
    const current = await this.currentVersion(id);
    const named = this.records.flatMap(({ specs }) => specs.filter((spec) => spec.id === id));
    if (current === undefined && named.length === 0) return this.removeApp(id);
    const inUse = [...this.inUse.values()].flatMap(({ appId, version }) => (appId === id ? version : []));
    const kept = new Set([current, ...inUse, ...named.flatMap(({ from, to }) => [from, to])]);
    const newest = current === undefined ? 0 : this.limits.maxVersions;
    const outdated = (await this.versionsOf(id)).slice(newest).filter((each) => !kept.has(each));
    await Promise.all(outdated.map((version) => this.writer.remove(this.paths.appVersion(id, version))));
  }

  private async loadSpecs(): Promise<RunSpec[]> {
    const specs = await Promise.all(
      bucketNames.map(async (bucket) => {
        const keys = await this.client.children(this.paths.appsIn(bucket));
        return inChunks(keys, (key) => this.loadSpec(decodeURIComponent(key)));
      }),
    );
    return specs.flat().filter((spec) => spec !== undefined);
  }

  private async loadSpec(id: string): Promise<RunSpec | undefined> {
    const version = await this.currentVersion(id);
    if (version === undefined) return undefined;
    const spec = await this.definitionOrNewest(id, version);
    if (spec && spec.version !== version) await this.writer.put(this.paths.app(id), Buffer.from(spec.version));
    return spec;
  }

  /** A version can be missing from a backup that was taken during a deployment. Its app must not disappear. */
  private async definitionOrNewest(id: string, version: string): Promise<RunSpec | undefined> {
    return (await this.definition(id, version)) ?? this.fallBack(id, version, (await this.versionsOf(id))[0]);
  }

  /** For rollbacks, where the newest stored version may be the one being reverted. */
  private async definitionOrEarlier(id: string, version: string): Promise<RunSpec | undefined> {
    const spec = await this.definition(id, version);
    if (spec) return spec;
    const stored = await this.versionsOf(id);
    return this.fallBack(id, version, stored.find((each) => each < version) ?? stored.at(-1));
  }

  private async fallBack(app: string, missing: string, using: string | undefined): Promise<RunSpec | undefined> {
    if (using === undefined) {
      this.log?.error({ app, missing }, "no version of an app is stored in ZooKeeper; deploy the app again");
      return undefined;
    }
    this.log?.warn(
      { app, missing, using },
      "a version of an app is missing from ZooKeeper; using another stored version",
    );
    return this.definition(app, using);
  }

  /** The node of an app holds its current version; it is empty once the app is gone. */
  private async currentVersion(id: string): Promise<string | undefined> {
    const node = await this.client.get(this.paths.app(id)).catch((error: unknown) => ifAbsent(error, undefined));
    return node?.data.toString("utf8") || undefined;
  }

  private async loadDeployment({ id, version }: SavedDeployment): Promise<StoredDeployment | undefined> {
    const record = this.recordAt(version);
    if (record === undefined) return undefined;
    const changes = await inChunks(record.specs, async (change): Promise<AppChange> => {
      const from = change.from === undefined ? undefined : await this.definitionOrEarlier(change.id, change.from);
      const to = change.to === undefined ? undefined : await this.definitionOrNewest(change.id, change.to);
      return { id: change.id, ...(from ? { from } : {}), ...(to ? { to } : {}) };
    });
    return { id, version, changes };
  }

  private async readBuckets<T>(parent: (bucket: string) => string): Promise<T[]> {
    return (await Promise.all(bucketNames.map((bucket) => this.readAll<T>(parent(bucket))))).flat();
  }

  private async readAll<T>(parent: string): Promise<T[]> {
    const names = await this.childrenOf(parent);
    const values = await inChunks(names, (name) => this.tryRead<T>(`${parent}/${name}`));
    return values.filter((value) => value !== undefined);
  }

  private async childrenOf(path: string): Promise<string[]> {
    return this.client.children(path).catch((error: unknown) => ifAbsent(error, []));
  }

  private async tryRead<T>(path: string): Promise<T | undefined> {
    const node = await this.client.get(path).catch((error: unknown) => ifAbsent(error, undefined));
    return node && decode<T>(node.data);
  }

  private encode(value: unknown): Buffer {
    return encode(value, this.limits);
  }
}

function ifAbsent<T>(error: unknown, fallback: T): T {
  if (isZookeeperError(error, "NO_NODE")) return fallback;
  throw error;
}

function byVersion(a: { version: string }, b: { version: string }): number {
  return a.version.localeCompare(b.version);
}
