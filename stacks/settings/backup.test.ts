import { expect, it } from "vitest";
import { environmentOf } from "../environment";

const read = (backup: object, more: Record<string, string> = {}) =>
  environmentOf("shop", { "drover:backup": JSON.stringify({ password: "hunter2", ...backup }), ...more }).backup;

it("has a daily schedule and a retention by default", () => {
  expect(read({ repository: "s3:s3.example.org/b" })).toMatchObject({
    schedule: "0 2 * * *",
    keep: { daily: 7, weekly: 4, monthly: 6 },
  });
  expect(read({ repository: "/srv/backups", schedule: "0 3 * * THU", keep: { last: 3 } })?.keep).toEqual({ last: 3 });
});

it.each([
  ["a relative folder", { repository: "backups" }, "backup.repository"],
  ["a folder with ..", { repository: "/srv/../etc" }, "backup.repository"],
  ["no password", { password: undefined }, "backup.password is required"],
  ["a short schedule", { schedule: "0 2" }, "backup.schedule"],
  ["an impossible schedule", { schedule: "0 25 * * *" }, "backup.schedule"],
  ["a random schedule", { schedule: "H H * * *" }, "backup.schedule"],
  ["a retention that keeps nothing", { keep: { daily: 0 } }, "backup.keep"],
  ["SFTP without keys", { repository: "sftp:me@host:/b" }, "backup.sshHostKey is required"],
])("rejects %s without showing the password", (_what, backup, message) => {
  const parse = () => read({ repository: "/srv/backups", ...backup });
  expect(parse).toThrow(message);
  expect(parse).not.toThrow("hunter2");
});

it("rejects a folder on a cloud", () => {
  const azure = {
    "drover:cloud": "azure",
    "drover:azure": JSON.stringify({ location: "westeurope", image: { version: "0.20250101.1984" } }),
  };
  expect(() => read({ repository: "/srv/backups" }, azure)).toThrow("a folder would be deleted with the cluster");
});
