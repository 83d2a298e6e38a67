import { expect, it } from "vitest";
import type { Outputs } from "../pulumi/stack";
import { type PreviewStep, volumesLostBy } from "./slave-volumes";

const machines = [1, 2].map((n) => ({ hostname: `slave-00${n}`, role: "slave", address: `10.0.0.${n}` }));
const volume = { id: "db#data#1", app: "/db", path: "data", address: "10.0.0.1", machine: "big-000003" };
const lostBy = (step: PreviewStep) =>
  volumesLostBy([step], machines as Outputs["machines"], { volumes: [volume], registered: new Set() });
const urn = (type: string, name: string) => `urn:pulumi:test::drover::drover:clouds:Cloud$${type}::${name}`;
const slave = (name: string) => urn("docker:index/container:Container", name);
const pool = (name: string) => urn("azure-native:compute:VirtualMachineScaleSet", `pool-${name}`);

const inputs = { sku: { name: "small", capacity: 3 }, virtualMachineProfile: { osProfile: { customData: "a" } } };
const change = (changed: object, name = "big"): PreviewStep => ({
  op: "update",
  urn: pool(name),
  oldState: { inputs },
  newState: { inputs: { ...inputs, ...changed } },
});

it.each(["delete", "replace"])("lists the volumes of a slave with the step %s", (op) => {
  expect(lostBy({ op, urn: slave("slave-001") })).toEqual([{ name: "slave:slave-001", volumes: [volume] }]);
});

it.each([
  ["a scale-in", change({ sku: { name: "small", capacity: 2 } })],
  ["another machine size", change({ sku: { name: "large", capacity: 4 } })],
  ["new user data", change({ virtualMachineProfile: { osProfile: { customData: "b" } } })],
  ["a changed secret", { ...change({}), diffReasons: ["virtualMachineProfile"] }],
  ["its removal", { op: "delete", urn: pool("big") }],
])("lists the volumes of a scale set for %s", (_, step) => {
  expect(lostBy(step)).toEqual([{ name: "pool:big", volumes: [volume] }]);
});

it.each([
  ["an update of the slave in place", { op: "update", urn: slave("slave-001") }],
  ["the removal of another slave", { op: "delete", urn: slave("slave-002") }],
  ["a scale-out", change({ sku: { name: "small", capacity: 4 } })],
  ["new tags", change({ tags: { team: "a" } })],
  ["a scale-in of another pool", change({ sku: { name: "small", capacity: 2 } }, "other")],
])("lists nothing for %s", (_, step) => {
  expect(lostBy(step)).toEqual([]);
});
