import { expect, it } from "vitest";
import config from "../../vitest.config.mts";
import { phasesOf, type Selection } from "./phases";

const projectsOf = (selection: Selection) =>
  phasesOf(selection).flatMap(({ pool, background = [] }) => [...pool, ...background]);

it("runs every project in exactly one of the two tiers, except the virtual machines", () => {
  const projects = config.test.projects.map(({ test }) => test.name);
  expect([...projectsOf({}), ...projectsOf({ long: true }), "vm"].sort()).toEqual(projects.sort());
});

it.each([
  ["unit", ["unit"]],
  ["integration", ["integration", "program"]],
  ["long", ["engine-long", "long-parallel", "long", "long-idle"]],
  ["fast", ["unit", "integration", "program", "engine-long", "long-parallel", "long", "long-idle"]],
])("--only %s runs %j", (only, projects) => {
  expect(projectsOf({ only })).toEqual(projects);
});
