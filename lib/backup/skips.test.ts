import { expect, it } from "vitest";
import { isSkipName, skippedApps, skippedVolumes } from "./skips";

it("accepts one volume or all of them", () => {
  expect(["volume:db", "block-volumes", "db", "volume:"].map(isSkipName)).toEqual([true, true, false, false]);
});

it("skips the named volumes, and rejects an unknown one", () => {
  expect(skippedVolumes(["volume:DB"], ["db", "files"])).toEqual(["db"]);
  expect(() => skippedVolumes(["volume:bd"], ["db"])).toThrow("cannot skip volume:bd: the block volumes are db");
});

it("skips the persistent volumes of one app or of all", () => {
  expect(["persistent:/db", "persistent-volumes", "persistent:db"].map(isSkipName)).toEqual([true, true, false]);
  expect(skippedApps(["persistent:/db", "volume:db"], ["/db", "/queue"])).toEqual(["/db"]);
  expect(skippedApps(["persistent-volumes"], ["/db", "/queue"])).toEqual(["/db", "/queue"]);
  expect(() => skippedApps(["persistent:/bd"], ["/db"])).toThrow("the apps with persistent volumes are /db");
});
