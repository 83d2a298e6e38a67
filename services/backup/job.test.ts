import type { Manifest } from "@drover/lib/backup/contents";
import { expect, it, vi } from "vitest";
import { expireBackups } from "./job";

const manifest = { cluster: "c1" } as Manifest;

it("only a complete, scheduled backup lets others expire", async () => {
  const applyRetention = vi.fn(async () => []);
  const expire = (isComplete: boolean, keep: { last: number } | false) =>
    expireBackups({ applyRetention }, { isComplete, manifest }, keep, () => {});
  expect(await expire(false, { last: 1 })).toContain("it lacks the Pulumi state");
  expect(await expire(true, false)).toBeUndefined();
  expect(applyRetention).not.toHaveBeenCalled();
  expect(await expire(true, { last: 1 })).toBeUndefined();
  expect(applyRetention).toHaveBeenCalledWith("c1", { last: 1 });
});
