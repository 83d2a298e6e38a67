import { appendFileSync } from "node:fs";
import { expect, it } from "vitest";
import { slaveName } from "../../stacks/addresses";
import { machinePlanVariable } from "../../stacks/cluster-resources";
import { foldMachines, withMachinePlan } from "./machine-plan";

it("folds 1,000 slaves with the same change into one line that still names each", () => {
  const slaves = Array.from({ length: 1001 }, (_, i) => slaveName(i)).reverse();
  const lines = slaves.map(
    (name) => `${name}: ${name === "slave-007" ? "replace (requested)" : "restart edge (domain)"}`,
  );
  expect(foldMachines(lines)).toEqual([
    "slave-000 to slave-006, slave-008 to slave-1000: restart edge (domain)",
    "slave-007: replace (requested)",
  ]);
});

it("joins a machine's actions that have the same cause", () => {
  const lines = ["ops110", "ops100"].flatMap((name) => [
    `${name}: restart marathon (new images)`,
    `${name}: restart edge, restart bind (new images)`,
    `${name}: reload docker (registryMirror)`,
  ]);
  expect(foldMachines([...lines, "pool slave: replace"])).toEqual([
    "ops100, ops110: reload docker (registryMirror)",
    "ops100, ops110: restart bind, restart edge, restart marathon (new images)",
    "pool slave: replace",
  ]);
});

it("collects the provider's lines during a run, and has no heading without any", async () => {
  const planned = await withMachinePlan(async () => {
    appendFileSync(process.env[machinePlanVariable] ?? "", "slave-000: add (slaves)\n");
    return 3;
  });
  expect(planned).toEqual({ code: 3, plan: "Machines:\n    slave-000: add (slaves)\n\n" });
  expect(process.env[machinePlanVariable]).toBeUndefined();
  expect(await withMachinePlan(async () => 0)).toEqual({ code: 0, plan: "" });
});
