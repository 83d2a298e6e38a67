import { expect, it } from "vitest";
import { afterParents } from "./declared-apps";

const job = (name: string, ...parents: string[]) => ({
  name,
  definition: { name, ...(parents.length && { parents }) },
});
const namesOf = (levels: { name: string }[][]) => levels.map((level) => level.map(({ name }) => name));

it("orders jobs after their parents, wherever those are listed", () => {
  const jobs = [job("report", "load", "fetch"), job("load", "fetch"), job("fetch"), job("alone", "of-another-stack")];
  expect(namesOf(afterParents(jobs))).toEqual([["fetch", "alone"], ["load"], ["report"]]);
});

it("rejects a cycle of parents", () => {
  expect(() => afterParents([job("a", "b"), job("b", "a")])).toThrow("drover:apps");
});
