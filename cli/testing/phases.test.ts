import { expect, it } from "vitest";
import config from "../../vitest.config.mts";
import { phasesOf, type Selection } from "./phases";

const projectsOf = (selection: Selection) =>
  phasesOf(selection)
    .flat()
    .flatMap(({ pools }) => pools.flat());

it("runs every project in exactly one of the two tiers, except the virtual machines", () => {
  const projects = config.test.projects.map(({ test }) => test.name);
  expect([...projectsOf({}), ...projectsOf({ long: true }), "vm", "openstack-guests"].sort()).toEqual(projects.sort());
});

it.each([
  ["unit", ["unit"]],
  ["integration", ["integration", "program"]],
  ["long", ["long", "engine-long", "long-parallel", "long-serial", "long-idle"]],
  ["fast", ["unit", "integration", "program", "long", "engine-long", "long-parallel", "long-serial", "long-idle"]],
])("--only %s runs %j", (only, projects) => {
  expect(projectsOf({ only })).toEqual(projects);
});

it("never runs two projects on the shared cluster at the same time", () => {
  const sharing = config.test.projects.filter(({ test }) => test.globalSetup?.startsWith("test/cluster/"));
  const sharesCluster = ({ pools }) => sharing.some(({ test }) => pools.flat().includes(test.name));
  const phases = [...phasesOf({ all: true }), ...phasesOf({ long: true })];
  expect(Math.max(...phases.map((lanes) => lanes.filter(sharesCluster).length))).toBe(1);
});
