import { randomUUID } from "node:crypto";
import { dataFormat, type Job } from "@drover/lib/chronos/model/job";
import { type Activity, type DetachedTask, type JobRecord, noActivity } from "@drover/lib/chronos/model/run";
import { inChunks } from "@drover/lib/framework/in-chunks";
import { HttpError } from "@drover/lib/http/reply";
import type { MultiOperation, ZookeeperClient } from "@drover/lib/zookeeper/client";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import { assertSupportedFormat, claimFormat } from "@drover/lib/zookeeper/format-version";

/** A change to one job. Without `after`, the job is deleted. */
export interface RecordChange {
  name: string;
  before?: JobRecord;
  after?: JobRecord;
}

/** Another instance has become leader, so this one must stop writing. */
export class FencedError extends Error {
  constructor() {
    super("another Chronos has taken over the state");
    this.name = "FencedError";
  }
}

/** ZooKeeper's default packet limit is 1 MiB, and one change may touch several nodes. */
const maxDefinitionBytes = 256 * 1024;
/** The size of a request that batches independent changes. */
const maxRequestBytes = 512 * 1024;
/** The overhead of an operation: its header, ACL and length fields. */
const operationBytes = 100;
const maxAttempts = 5;
/** Avoids node names that ZooKeeper rejects, such as `.`. */
const prefix = "J_";

/**
 * Stores definitions under `jobs` and runtime state under `runs` in ZooKeeper. Every write also does a compare-and-set
 * on `revision`, which fences previous leaders and makes retries idempotent.
 */
export class Store {
  private version = 0;
  private writes = 0;
  private readonly writer = randomUUID();
  private last: Promise<void> = Promise.resolve();

  /**
   * @param path the root node, such as `/chronos/state/state`
   * @param onFailure called when a write fails, after which this store rejects all writes
   */
  constructor(
    private readonly client: ZookeeperClient,
    private readonly path: string,
    private readonly onFailure: (error: Error) => void = () => {},
  ) {}

  /** Writes nothing. @throws UnsupportedFormatError when a newer release wrote the data */
  async assertReadable(): Promise<void> {
    await assertSupportedFormat(this.client, this.path, dataFormat);
  }

  /** Fences any previous leader and loads the jobs. @throws UnsupportedFormatError if a newer release wrote the data */
  async open(): Promise<JobRecord[]> {
    await claimFormat(this.client, this.path, dataFormat);
    for (const node of ["jobs", "runs", "detached", "framework", "revision"]) {
      await this.client.mkdirp(`${this.path}/${node}`);
    }
    this.version = await this.client.set(this.revision, this.marker());
    const nodes = await this.client.children(`${this.path}/jobs`);
    return inChunks(nodes, (node) => this.read(node));
  }

  async detachedTasks(): Promise<DetachedTask[]> {
    const { data } = await this.client.get(`${this.path}/detached`);
    return data.length > 0 ? (JSON.parse(data.toString("utf8")) as DetachedTask[]) : [];
  }

  async frameworkId(): Promise<string | undefined> {
    const { data } = await this.client.get(`${this.path}/framework`);
    return data.length > 0 ? data.toString("utf8") : undefined;
  }

  /** @param id undefined after the framework was removed, so that the next leader registers a new one */
  saveFrameworkId(id: string | undefined): Promise<void> {
    return this.write([{ type: "set", path: `${this.path}/framework`, data: Buffer.from(id ?? "") }]);
  }

  /**
   * Writes all or nothing, after all earlier writes.
   * @param detached replaces the stored list, if given
   * @throws FencedError when another instance has taken over, ZookeeperError when ZooKeeper cannot be reached
   */
  commit(changes: readonly RecordChange[], detached?: readonly DetachedTask[]): Promise<void> {
    const operations = changes.flatMap((change) => this.operations(change));
    if (detached) {
      operations.push({ type: "set", path: `${this.path}/detached`, data: Buffer.from(JSON.stringify(detached)) });
    }
    return this.write(operations);
  }

  /**
   * Writes independent changes in order, in as many requests as needed. A new leader may see only a prefix of them.
   * @throws the same errors as {@link commit}
   */
  async commitEach(changes: readonly RecordChange[]): Promise<void> {
    const requests: MultiOperation[][] = [];
    let freeBytes = 0;
    for (const change of changes) {
      const operations = this.operations(change);
      const bytes = operations.reduce((sum, operation) => sum + bytesOf(operation), 0);
      if (bytes > freeBytes) {
        requests.push([]);
        freeBytes = maxRequestBytes;
      }
      requests.at(-1)?.push(...operations);
      freeBytes -= bytes;
    }
    await Promise.all(requests.map((operations) => this.write(operations)));
  }

  private async read(node: string): Promise<JobRecord> {
    const [job, activity] = await Promise.all([
      this.client.get(`${this.path}/jobs/${node}`),
      this.client.get(`${this.path}/runs/${node}`),
    ]);
    return decodeRecord(job.data, activity.data);
  }

  private operations({ name, before, after }: RecordChange): MultiOperation[] {
    const job = `${this.path}/jobs/${prefix}${name}`;
    const runs = `${this.path}/runs/${prefix}${name}`;
    if (after === undefined) {
      return [
        { type: "remove", path: job },
        { type: "remove", path: runs },
      ];
    }
    const type = before ? "set" : "create";
    return [
      ...(before?.job === after.job ? [] : [{ type, path: job, data: encodeJob(after.job) } as const]),
      ...(before?.activity === after.activity
        ? []
        : [{ type, path: runs, data: Buffer.from(JSON.stringify(after.activity)) } as const]),
    ];
  }

  private write(operations: MultiOperation[]): Promise<void> {
    // Later writes may depend on a failed one, so they fail too.
    this.last = this.last.then(() => this.multi(operations));
    this.last.catch(this.onFailure);
    return this.last;
  }

  private async multi(operations: MultiOperation[]): Promise<void> {
    this.writes++;
    const marker = this.marker();
    for (let attempt = 1; ; attempt++) {
      try {
        const fence = { type: "set", path: this.revision, data: marker, version: this.version } as const;
        await this.client.multi([fence, ...operations]);
        this.version++;
        return;
      } catch (error) {
        const isOutcomeUnknown = isZookeeperError(error, "CONNECTION_LOSS", "OPERATION_TIMEOUT");
        if (isZookeeperError(error, "BAD_VERSION")) {
          if (attempt === 1 || !(await this.wasCommitted(marker))) throw new FencedError();
          return;
        }
        if (!isOutcomeUnknown || attempt === maxAttempts) throw error;
      }
    }
  }

  /** Whether a write whose response was lost took effect. */
  private async wasCommitted(marker: Buffer): Promise<boolean> {
    const { data, version } = await this.client.get(this.revision);
    if (!data.equals(marker)) return false;
    this.version = version;
    return true;
  }

  private get revision(): string {
    return `${this.path}/revision`;
  }

  private marker(): Buffer {
    return Buffer.from(`${this.writer} ${this.writes}`);
  }
}

function bytesOf(operation: MultiOperation): number {
  const dataBytes = "data" in operation ? (operation.data?.length ?? 0) : 0;
  return operationBytes + Buffer.byteLength(operation.path) + dataBytes;
}

/** Reads the data of a job's nodes in `jobs` and `runs`. */
function decodeRecord(job: Buffer, activity: Buffer): JobRecord {
  return {
    job: JSON.parse(job.toString("utf8")) as Job,
    activity: { ...noActivity, ...(JSON.parse(activity.toString("utf8")) as Activity) },
  };
}

/** @throws HttpError 400 when the definition is too large to be stored */
export function encodeJob(job: Job): Buffer {
  const data = Buffer.from(JSON.stringify(job));
  if (data.length <= maxDefinitionBytes) return data;
  throw new HttpError(400, `the job is ${data.length} bytes, but at most ${maxDefinitionBytes} can be stored`);
}
