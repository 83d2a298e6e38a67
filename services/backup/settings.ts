import type { BackupServiceSettings } from "@drover/lib/backup/service";
import { type FlagValues, parseFlags, requiredFlag } from "@drover/lib/flags";
import { parseZookeeperUrl } from "@drover/lib/zookeeper/url";

function parseSettings(text: string): BackupServiceSettings {
  try {
    return JSON.parse(text) as BackupServiceSettings;
  } catch {
    // The parser's message would quote the password.
    throw new Error("it is not JSON");
  }
}

const table = {
  settings: requiredFlag(parseSettings),
  /** Where the lock and the outcome of the last backup are kept. */
  zk: requiredFlag(parseZookeeperUrl),
};

/** Reads BACKUP_* from the environment. @throws FlagError with every problem */
export function readSettings(environment: Record<string, string | undefined>): FlagValues<typeof table> {
  return parseFlags(table, environment, { prefix: "BACKUP_" }).values;
}
