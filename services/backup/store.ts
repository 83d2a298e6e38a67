import { backupBlocker } from "@drover/lib/backup/blocker";
import { retry } from "@drover/lib/poll";
import { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { isZookeeperError } from "@drover/lib/zookeeper/errors";
import type { ZookeeperUrl } from "@drover/lib/zookeeper/url";
import type { BackupRecord } from "./record";

const recordFormat = 1;

/** Outlasts an election, so that a running backup keeps its lock. */
const sessionTimeoutMs = 30_000;

/** The backup record and lock in ZooKeeper. An expired session is replaced on the next call. */
export class BackupStore {
  private session: Promise<ZookeeperClient> | undefined;
  private readonly recordPath: string;
  private readonly lockPath: string;

  constructor(
    private readonly url: ZookeeperUrl,
    private readonly repository: string,
  ) {
    this.recordPath = `${url.path}/record`;
    this.lockPath = `${url.path}/lock`;
  }

  /** Starts the schedule now if there is no record. */
  async read(): Promise<BackupRecord> {
    const client = await this.client();
    const fresh: BackupRecord = { repository: this.repository, since: new Date().toISOString() };
    if (!(await client.exists(this.recordPath))) {
      await client.mkdirp(this.url.path);
      await client.create(this.recordPath, encode(fresh)).catch((error: Error) => {
        if (!isZookeeperError(error, "NODE_EXISTS")) throw error;
      });
    }
    const { format, ...record } = JSON.parse((await client.get(this.recordPath)).data.toString()) as Stored;
    if (format > recordFormat) throw new Error(`${this.recordPath} has format ${format}, from a newer release`);
    // The schedule keeps its start, so the first backup to a new repository is due at once.
    return record.repository === this.repository ? record : { repository: this.repository, since: record.since };
  }

  async write(record: BackupRecord): Promise<void> {
    const write = async () => (await this.client()).set(this.recordPath, encode(record));
    await retry(write, { timeoutMs: 2 * sessionTimeoutMs, intervalMs: 1_000 });
  }

  async isLocked(): Promise<boolean> {
    return (await this.client()).exists(this.lockPath);
  }

  async blocker(): Promise<string | undefined> {
    return backupBlocker(await this.client());
  }

  /**
   * Runs `work` unless another process is taking a backup.
   * @returns whether it ran
   */
  async withLock(work: () => Promise<void>): Promise<boolean> {
    // The lock has a session of its own. Closing that frees it, even if its creation was never acknowledged.
    const client = await this.connect();
    try {
      await client.mkdirp(this.url.path);
      try {
        await client.create(this.lockPath, Buffer.alloc(0), { ephemeral: true });
      } catch (error) {
        if (isZookeeperError(error, "NODE_EXISTS")) return false;
        throw error;
      }
      await work();
      return true;
    } finally {
      await client.close();
    }
  }

  async close(): Promise<void> {
    await (await this.session?.catch(() => undefined))?.close();
  }

  private connect(): Promise<ZookeeperClient> {
    const { servers, credentials } = this.url;
    return ZookeeperClient.connect({ servers, credentials, sessionTimeoutMs, operationTimeoutMs: 10_000 });
  }

  private client(): Promise<ZookeeperClient> {
    this.session ??= this.connect().then(
      (client) => {
        client.onState((state) => {
          if (state === "expired" || state === "closed") this.session = undefined;
        });
        return client;
      },
      (error: Error) => {
        this.session = undefined;
        throw error;
      },
    );
    return this.session;
  }
}

type Stored = BackupRecord & { format: number };

function encode(record: BackupRecord): Buffer {
  return Buffer.from(JSON.stringify({ format: recordFormat, ...record } satisfies Stored));
}
