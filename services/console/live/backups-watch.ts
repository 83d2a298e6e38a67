import { type BackupStatus, backupWarnings } from "@drover/lib/backup/status";
import { exchange } from "@drover/lib/marathon/connection";
import type { LiveTables } from "./live-tables";
import { Poller } from "./poller";
import type { BackupRow } from "./rows";

const everyMs = 5_000;

/** Reads the backup service's status. An unavailable service is a warning, because it could hide an overdue backup. */
export async function readBackups(service: URL): Promise<BackupRow> {
  try {
    const { status, body } = await exchange(
      new URL("/status", service),
      { urls: [] },
      { method: "GET", timeoutMs: everyMs },
    );
    if (status !== 200) throw new Error(`HTTP ${status}`);
    const backups = JSON.parse(body) as BackupStatus;
    return { status: backups, warnings: backupWarnings(backups) };
  } catch (error) {
    return { warnings: [`The backup service is unavailable: ${(error as Error).message}`] };
  }
}

/** Keeps the `backups` table up to date. */
export function watchBackups(service: URL, tables: LiveTables): Poller {
  return new Poller(async () => tables.replace("backups", new Map([["", await readBackups(service)]])), everyMs);
}
