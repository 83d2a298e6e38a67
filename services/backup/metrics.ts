import type { BackupStatus } from "@drover/lib/backup/status";
import { gauge, type Metric } from "@drover/lib/http/metrics";

/** `GET /metrics`. Every core machine reports the same values. */
export function backupMetrics({ last, failure, running, dueAt, overdue }: BackupStatus): Metric[] {
  const seconds = (time: string) => Date.parse(time) / 1000;
  return [
    gauge("drover_backup_overdue", "Whether a scheduled backup is overdue.", overdue),
    gauge("drover_backup_failed", "Whether the latest attempt failed.", failure !== undefined),
    gauge("drover_backup_running", "Whether a backup is running.", running !== undefined),
    gauge("drover_backup_due_timestamp_seconds", "When the next backup is due.", seconds(dueAt)),
    gauge(
      "drover_backup_last_success_timestamp_seconds",
      "Time of the last good backup.",
      last && seconds(last.createdAt),
    ),
    gauge("drover_backup_last_duration_seconds", "How long the last good backup took.", last?.seconds),
  ];
}
