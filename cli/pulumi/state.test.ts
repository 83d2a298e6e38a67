import { expect, it } from "vitest";
import { outputsIn } from "./state";

const old = { hostname: "ops100", instance: "old" };
const stack = { urn: "::ci", type: "pulumi:pulumi:Stack", outputs: { ssh: {}, machines: [old] } };
const container = "docker:index/container:Container";

it.each([
  ["a new container", { type: container, id: "new" }, "new"],
  ["a new Azure machine", { type: "azure-native:compute:VirtualMachine", id: "/vm", outputs: { vmId: "new" } }, "new"],
  ["a reinstalled server", { type: "drover:index:OwnMachine", id: "ops100", outputs: { instance: "new" } }, "new"],
  ["a machine that is not recreated yet", { type: container, id: "", pendingReplacement: true }, "old"],
])("after a failed update, the outputs have the right instance of %s", (_, machine, instance) => {
  const resources = [stack, { urn: "::ops100", ...machine }];
  expect(outputsIn({ deployment: { resources } }).machines).toEqual([{ ...old, instance }]);
});
