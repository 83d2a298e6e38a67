import { expect, it } from "vitest";
import type { PreviewStep } from "../cluster/slave-volumes";
import { unplanned } from "./plan";

const plan: PreviewStep[] = [
  { op: "create", urn: "slave-002" },
  { op: "update", urn: "scale-set", diffReasons: ["sku"] },
];

it.each<[PreviewStep, boolean]>([
  [{ op: "create", urn: "slave-002" }, true],
  [{ op: "replace", urn: "slave-002" }, true],
  [{ op: "update", urn: "scale-set", diffReasons: ["sku"] }, true],
  [{ op: "update", urn: "scale-set", diffReasons: ["sku", "virtualMachineProfile"] }, false],
  [{ op: "replace", urn: "scale-set", diffReasons: ["sku"] }, false],
  [{ op: "replace", urn: "slave-001" }, false],
])("%j is within the plan: %s", (step, isPlanned) => {
  expect(unplanned([step], plan)).toEqual(isPlanned ? [] : [step]);
});
