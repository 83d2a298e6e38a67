import { describe, expect, it } from "vitest";
import { isExpired, newBackupId, startOf } from "./backup-id";
import { type ListedBackup, newestBackup } from "./repository";
import { displayLocation } from "./restic";

const listed = (day: number, cluster: string, environment = "shop"): ListedBackup => {
  const time = new Date(Date.UTC(2026, 2, day));
  return { id: newBackupId(time), createdAt: time.toISOString(), environment, cluster, scheduled: true };
};

describe("the default backup", () => {
  it("is the environment's newest", () => {
    const backups = [listed(1, "a"), listed(2, "a"), listed(3, "b", "other")];
    expect(newestBackup(backups, "shop", "/r")).toBe(backups[1]);
  });

  it("may be of another environment if the repository has only that one", () => {
    const backups = [listed(1, "a"), listed(2, "a")];
    expect(newestBackup(backups, "staging", "/r")).toBe(backups[1]);
    expect(() => newestBackup([...backups, listed(30, "b", "other")], "staging", "/r")).toThrow("of 2 clusters");
  });

  it("is not guessed in the week after a cluster was rebuilt", () => {
    const [first, old, empty, later] = [listed(1, "a"), listed(2, "a"), listed(3, "b"), listed(10, "b")];
    expect(() => newestBackup([first, old, empty], "shop", "/r")).toThrow(`--backup ${old.id}  (shop, cluster a)`);
    expect(newestBackup([first, old, empty, later], "shop", "/r")).toBe(later);
  });

  it("does not exist in an empty repository", () => {
    expect(() => newestBackup([], "shop", "/r")).toThrow("/r has no backups");
  });
});

it("an id encodes when its backup began, and when its leftovers may be deleted", () => {
  const time = Date.UTC(2026, 2, 1, 2, 3, 4);
  const id = newBackupId(new Date(time));
  expect(id).toMatch(/^20260301-020304-[0-9a-f]{4}$/);
  expect(startOf(`${id}-0`)).toBe(time);
  expect([23, 25].map((hours) => isExpired(id, time + hours * 3_600_000))).toEqual([false, true]);
  expect(isExpired("mine")).toBe(false);
});

it("hides a password in a location", () => {
  expect(displayLocation("rest:https://me:secret@host/path")).toBe("rest:https://me:***@host/path");
});
