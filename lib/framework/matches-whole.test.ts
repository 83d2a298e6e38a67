import { expect, it } from "vitest";
import { matchesWhole } from "./matches-whole";

it("finishes for a pattern that would backtrack for years", () => {
  expect(matchesWhole("slave-000.hosts.mesos.example.org".repeat(3), "(.*)*x")).toBe(false);
});
