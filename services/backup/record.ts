import { nextRun } from "@drover/lib/backup/schedule";
import type { BackupStatus } from "@drover/lib/backup/status";

/** The outcome of earlier backups, shared by all core machines. */
export interface BackupRecord {
  /** Backups in another repository do not count. */
  repository: string;
  /** When the schedule began. */
  since: string;
  last?: BackupStatus["last"];
  /** The latest attempt, unless it succeeded. Without `error` it is running, or its process died. */
  attempt?: { at: string; machine: string; error?: string };
}

const retryMs = 15 * 60_000;
const minimumGraceMs = 3_600_000;

function dueMs({ last, since }: BackupRecord, schedule: string): number {
  return nextRun(schedule, Date.parse(last?.createdAt ?? since));
}

/** Missed backups are caught up with one run. A failed one is retried after 15 minutes, or at the next scheduled time. */
export function isDue(record: BackupRecord, schedule: string, nowMs: number): boolean {
  if (nowMs < dueMs(record, schedule)) return false;
  if (!record.attempt) return true;
  const attemptMs = Date.parse(record.attempt.at);
  return nowMs >= Math.min(attemptMs + retryMs, nextRun(schedule, attemptMs));
}

/** A backup is overdue an hour after it was due, or after twice the time that the last one took. */
export function statusOf(record: BackupRecord, schedule: string, isRunning: boolean, nowMs: number): BackupStatus {
  const { repository, last, attempt } = record;
  const due = dueMs(record, schedule);
  const graceMs = Math.max(minimumGraceMs, 2_000 * (last?.seconds ?? 0));
  const isUnderWay = isRunning && attempt?.error === undefined;
  return {
    repository,
    schedule,
    last,
    ...(attempt && isUnderWay && { running: { since: attempt.at, machine: attempt.machine } }),
    ...(attempt && !isUnderWay && { failure: { ...attempt, error: attempt.error ?? "it was interrupted" } }),
    dueAt: new Date(due).toISOString(),
    overdue: nowMs > due + graceMs,
  };
}
