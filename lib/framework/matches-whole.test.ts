import { expect, it } from "vitest";
import { matchesWhole, patternProblem } from "./matches-whole";

it("finishes for a pattern that would backtrack for years", () => {
  expect(matchesWhole("slave-000.hosts.mesos.example.org".repeat(3), "(?i)(.*)*q")).toBe(false);
});

// Each row gives the same results in OpenJDK 17.
it.each([
  ["rack-[1-3]|edge", "edge", "rack-12"],
  ["(?i)SLAVE-\\d+", "slave-001", "slave-"],
  ["a(?i:b)c", "aBc", "aBC"],
  ["(a(?i)b)c", "aBc", "aBC"],
  ["(?i)a(?-i)b", "Ab", "AB"],
  ["(?i)[^a-c]", "D", "B"],
  ["(?x) rack - \\d  # comment", "rack-1", "rack - 1"],
  ["\\Q10.0.0.\\E\\d+", "10.0.0.7", "10x0x0x7"],
  ["\\Qa|b", "a|b", "a"],
  ["\\Aweb\\z", "web", "Awebz"],
  ["\\p{Alpha}+-\\p{Digit}{2}", "rack-12", "rack-1"],
  ["\\P{Lower}\\pL\\p{IsLatin}", "Aéb", "aéb"],
  ["[a-z&&[^m-p]]+", "rack", "mock"],
  ["[a-c[x-z]]+", "axz", "a]"],
  ["[]a-]+", "]-a", "b"],
  ["\\w++-\\d*+", "rack-1", "rack"],
  ["a*+a|b", "b", "aa"],
  ["(?>a|ab)c", "ac", "abc"],
  ["(?<zone>\\w)(\\d)\\k<zone>\\2", "a1a1", "a1b1"],
  ["(?!slave-00[12]).*(?<!x)", "slave-003", "slave-001"],
  ["\\x{41}\\0102\\h\\x43", "AB C", "ABhC"],
])("reads %s as Java does", (pattern, matching, other) => {
  expect([patternProblem(pattern), matchesWhole(matching, pattern), matchesWhole(other, pattern)]).toEqual([
    undefined,
    true,
    false,
  ]);
});

it("still accepts a pattern that only JavaScript can read", () => {
  expect([patternProblem("rack{[^]"), matchesWhole("rack{1", "rack{[^]")]).toEqual([undefined, true]);
});

it.each(["(", "a)(b", "[a", "*a", "[z-a]", "(?q)a", "\\", "(".repeat(100_000)])(
  "rejects invalid pattern %#",
  (pattern) => {
    expect([patternProblem(pattern), matchesWhole("a", pattern)]).toEqual(["is not a valid regular expression", false]);
  },
);
