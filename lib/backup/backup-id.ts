import { randomBytes } from "node:crypto";

/** For example `20260301-020000-a1b2`: the time in UTC, and a random suffix. */
export function newBackupId(time: Date): string {
  const [date = "", clock = ""] = time.toISOString().replace(/[-:]/g, "").split(/[T.]/);
  return `${date}-${clock}-${randomBytes(2).toString("hex")}`;
}

/** When a backup began, to the second. NaN for text that does not start with an id. */
export function startOf(id: string): number {
  const [, year, month, day, hour, minute, second] = /^(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)-/.exec(id) ?? [];
  return year ? Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`) : Number.NaN;
}

/** A backup is aborted after this time. Whatever it left behind may then be deleted. */
export const backupTimeoutMs = 24 * 3_600_000;

export function isExpired(id: string, nowMs = Date.now()): boolean {
  return nowMs - startOf(id) > backupTimeoutMs;
}
