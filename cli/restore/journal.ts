import { posix } from "node:path";
import type { UnfinishedWork } from "@drover/lib/backup/blocker";
import type { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { type DataFormat, supportedVersion } from "@drover/lib/zookeeper/format-version";

/**
 * What a restore has done that the next one could not infer from the cluster. Each entry is written before its action,
 * and the journal is deleted when the restore ends.
 */
export interface Journal extends UnfinishedWork {
  /** The id of the backup that is being restored. */
  backup?: string;
  /** Volumes whose files are partly overwritten, with the id of the backup that was being written. A key is the name of
   * a block volume, or `persistent:<app>`. */
  incomplete: Record<string, string>;
  /** Finished volumes, with the id of the backup that each came from. */
  restored: Record<string, string>;
  /** Apps that were scaled to 0 to free a volume, with their former number of instances. */
  stoppedApps: Record<string, number>;
  /** Jobs that were disabled to free a volume. */
  disabledJobs: string[];
  /** Apps and pods whose deployments the restore has to wait for. */
  deployed: string[];
}

export interface JournalStore {
  read(): Promise<Journal>;
  /** No backup starts from now on. */
  write(journal: Journal): Promise<void>;
  /** Stores the journal of a restore that only waits for its apps, and allows backups again. */
  release(journal: Journal): Promise<void>;
  isBackupRunning(): Promise<boolean>;
  clear(): Promise<void>;
}

/** Backups do not start while this node exists. */
const journalPath = "/drover/restore";
const releasedPath = "/drover/restore-waiting";

/** Held by the backup service while it takes a backup. */
export const backupLockPath = "/backup/lock";

const format: DataFormat = { service: "drover restore", version: 1 };

export function emptyJournal(): Journal {
  return { incomplete: {}, restored: {}, stoppedApps: {}, disabledJobs: [], deployed: [] };
}

/**
 * Keeps the journal in the cluster, so that any computer can finish the restore.
 * @param withClient opens a session for one operation, because copying a volume can outlast a session
 */
export function zookeeperJournal(
  withClient: <T>(work: (client: ZookeeperClient) => Promise<T>) => Promise<T>,
): JournalStore {
  const put = async (client: ZookeeperClient, path: string, journal: Journal): Promise<void> => {
    const data = Buffer.from(JSON.stringify({ formatVersion: format.version, journal }));
    await client.mkdirp(posix.dirname(path));
    if (await client.exists(path)) await client.set(path, data);
    else await client.create(path, data);
  };
  const remove = async (client: ZookeeperClient, path: string): Promise<void> => {
    if (await client.exists(path)) await client.remove(path);
  };
  return {
    read: () =>
      withClient(async (client) => {
        for (const path of [journalPath, releasedPath]) {
          if (!(await client.exists(path))) continue;
          const { data } = await client.get(path);
          if (supportedVersion(data, path, format)) return (JSON.parse(String(data)) as { journal: Journal }).journal;
        }
        return emptyJournal();
      }),
    write: (journal) => withClient((client) => put(client, journalPath, journal)),
    release: (journal) =>
      withClient(async (client) => {
        await put(client, releasedPath, journal);
        await remove(client, journalPath);
      }),
    isBackupRunning: () => withClient((client) => client.exists(backupLockPath)),
    clear: () =>
      withClient(async (client) => {
        for (const path of [releasedPath, journalPath]) await remove(client, path);
      }),
  };
}
