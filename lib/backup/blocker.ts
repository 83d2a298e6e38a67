import type { ZookeeperClient } from "../zookeeper/client";
import { restoreJournal } from "./service";

/** The part of a restore's journal that backups read. */
export interface UnfinishedWork {
  /** By block volume, the `drover volumes` command that finishes the work on it. */
  commands?: Record<string, string>;
}

/** Why no backup may start, with the remedy: during a restore, apps are stopped and volumes may be half written. */
export async function backupBlocker(client: ZookeeperClient): Promise<string | undefined> {
  if (!(await client.exists(restoreJournal))) return undefined;
  const commands = await client
    .get(restoreJournal)
    .then(({ data }) => Object.values((JSON.parse(String(data)) as { journal: UnfinishedWork }).journal.commands ?? {}))
    .catch(() => []);
  if (commands.length === 0) return "a restore is running, or was interrupted. Finish it first.";
  return `work on a volume is running, or was interrupted. To finish it, run: ${commands.join("; ")}`;
}
