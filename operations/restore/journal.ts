import type { ZookeeperClient } from "@drover/lib/zookeeper/client";
import { type DataFormat, supportedVersion } from "@drover/lib/zookeeper/format-version";

/**
 * What a restore has done that the next one could not tell from the cluster. Each entry is written before its action,
 * and the journal is deleted when the restore ends.
 */
export interface Journal {
  /** Block volumes whose files are partly overwritten. */
  incomplete: string[];
  /** Finished block volumes, with the id of the backup that each came from. */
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
  write(journal: Journal): Promise<void>;
  clear(): Promise<void>;
}

const journalPath = "/drover/restore";
const format: DataFormat = { service: "drover restore", version: 1 };

export function emptyJournal(): Journal {
  return { incomplete: [], restored: {}, stoppedApps: {}, disabledJobs: [], deployed: [] };
}

/**
 * Keeps the journal in the cluster, so that any computer can finish the restore.
 * @param withClient opens a session for one operation, because copying a volume can outlast a session
 */
export function zookeeperJournal(
  withClient: <T>(work: (client: ZookeeperClient) => Promise<T>) => Promise<T>,
): JournalStore {
  return {
    read: () =>
      withClient(async (client) => {
        if (!(await client.exists(journalPath))) return emptyJournal();
        const { data } = await client.get(journalPath);
        if (supportedVersion(data, journalPath, format) === undefined) return emptyJournal();
        return (JSON.parse(String(data)) as { journal: Journal }).journal;
      }),
    write: (journal) =>
      withClient(async (client) => {
        await client.mkdirp(journalPath);
        await client.set(journalPath, Buffer.from(JSON.stringify({ formatVersion: format.version, journal })));
      }),
    clear: () =>
      withClient(async (client) => {
        if (await client.exists(journalPath)) await client.remove(journalPath);
      }),
  };
}
