import { expect, it } from "vitest";
import { isSkipName, skippedVolumes } from "./skips";

it("accepts one volume or all of them", () => {
  expect(["volume:db", "block-volumes", "db", "volume:"].map(isSkipName)).toEqual([true, true, false, false]);
});

it("skips the named volumes, and rejects an unknown one", () => {
  expect(skippedVolumes(["volume:DB"], ["db", "files"])).toEqual(["db"]);
  expect(() => skippedVolumes(["volume:bd"], ["db"])).toThrow("cannot skip volume:bd: the block volumes are db");
});
