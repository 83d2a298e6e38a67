import type { Workload } from "@drover/lib/definitions/workloads";
import { expect, it } from "vitest";
import { predict } from "./complete";

const rules = { role: "*", features: new Set<string>(), groups: new Map() };
const containers = [{ name: "web", resources: {}, exec: { command: { shell: "serve" } } }];

it.each<[Workload["kind"], Workload["value"]]>([
  ["app", { id: "/web", cmd: "serve" }],
  ["pod", { id: "/web", containers }],
  ["job", { name: "web", command: "serve", schedule: "R/2999-01-01T00:00:00Z/P1D" }],
])("a stored %s that is no longer valid can be replaced", (kind, value) => {
  const stored = { ...value, constraints: [["rack", "LIKE", "("]], containers: [] };
  const { before, after, errors } = predict({ kind, id: "/web", value, describe: (_, text) => text }, stored, rules);
  expect([before, errors]).toEqual([undefined, []]);
  expect(after).toBeDefined();
});
