import { backupWarnings, summarizeBackups } from "@drover/lib/backup/status";
import { expect, it } from "vitest";
import { type BackupRecord, isDue, statusOf } from "./record";

const daily = "0 2 * * *";
const time = (day: number, clock: string) => `2026-03-0${day}T${clock}:00.000Z`;
const at = (day: number, clock: string) => Date.parse(time(day, clock));
const fresh: BackupRecord = { repository: "/r", since: time(1, "12:00") };
const done: BackupRecord = { ...fresh, last: { id: "b1", createdAt: time(2, "02:00"), seconds: 60 } };
const attempt = { at: time(3, "02:00"), machine: "ops110" };

it("the first backup is due at the first scheduled time, not at once", () => {
  expect([at(1, "12:01"), at(2, "01:59"), at(2, "02:00")].map((now) => isDue(fresh, daily, now))).toEqual([
    false,
    false,
    true,
  ]);
});

it("a backup runs once per scheduled time, and catches up after an outage", () => {
  expect([at(2, "02:01"), at(3, "02:00"), at(5, "17:00")].map((now) => isDue(done, daily, now))).toEqual([
    false,
    true,
    true,
  ]);
});

it("a failed backup is retried after 15 minutes, or at an earlier scheduled time", () => {
  const failed = { ...done, attempt: { ...attempt, error: "no" } };
  expect([at(3, "02:14"), at(3, "02:15")].map((now) => isDue(failed, daily, now))).toEqual([false, true]);
  expect(isDue(failed, "*/5 * * * *", at(3, "02:05"))).toBe(true);
});

it("reports the last good backup without a warning until an hour after the next was due", () => {
  const status = statusOf(done, daily, false, at(3, "02:59"));
  expect(summarizeBackups(status)).toBe("last 2026-03-02 02:00 UTC, next 2026-03-03 02:00 UTC");
  expect(backupWarnings(status)).toEqual([]);
  expect(backupWarnings(statusOf(done, daily, false, at(3, "03:01")))).toEqual([
    "The backup that was due at 2026-03-03 02:00 UTC is overdue.",
  ]);
});

it("allows a slow backup twice its last duration", () => {
  const slow = { ...fresh, last: { id: "b1", createdAt: time(2, "02:00"), seconds: 7_200 } };
  expect([at(3, "05:59"), at(3, "06:01")].map((now) => statusOf(slow, daily, true, now).overdue)).toEqual([
    false,
    true,
  ]);
});

it("an attempt is running while the lock is held, and was interrupted otherwise", () => {
  const started = { ...done, attempt };
  expect(summarizeBackups(statusOf(started, daily, true, at(3, "02:01")))).toContain("running on ops110");
  expect(backupWarnings(statusOf(started, daily, false, at(3, "02:01")))).toEqual([
    "The backup of 2026-03-03 02:00 UTC on ops110 failed: it was interrupted",
  ]);
});
