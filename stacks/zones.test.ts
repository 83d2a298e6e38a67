import { expect, it } from "vitest";
import { environmentOf } from "./environment";

/** An environment with the zones a, b and c, and a core machine for each letter; `-` names no zone. */
function withCore(letters: string) {
  const core = [...letters].map((zone, i) => [`m${i + 1}`, { id: i + 1, ...(zone !== "-" && { zone }) }]);
  return environmentOf("test", {
    "drover:zones": '["a","b","c"]',
    "drover:slaves": "4",
    "drover:core": JSON.stringify(Object.fromEntries(core)),
  });
}

it("machines without a zone are assigned round-robin", () => {
  const { core, slaves } = withCore("----c");
  expect([core, slaves].map((all) => all.map(({ zone }) => zone).join(""))).toEqual(["abcac", "abca"]);
});

it.each([
  ["abd", 'drover:core.m3.zone: "d" is invalid; it must be one of a, b, c'],
  ["aab", "the machines are in 2 of 3 zones"],
  ["abcaa", "more than 2 machines are in the zone a"],
  ["aabbc", "m1, m2, m3 have the lowest ids, so they hold the shared volume's replicas"],
])("a core in the zones %s is rejected", (letters, message) => expect(() => withCore(letters)).toThrow(message));
