import { expect, it } from "vitest";
import { azureFacts } from "./azure";
import { openStackFacts } from "./openstack";

it("plugin versions have no leading v", () => {
  for (const { plugin } of [azureFacts(), openStackFacts()]) expect(plugin?.version).toMatch(/^\d+\.\d+\.\d+$/);
});

it("a block volume must be in one of Cinder's zones", () => {
  const { problem } = openStackFacts({ zones: ["az1", "az2"], volumeZones: ["nova"] }).volumes;
  expect(problem({ sizeGb: 1, zone: "az1" })).toEqual({ key: "zone", allowed: "one of nova" });
  expect(problem({ sizeGb: 1, zone: "nova" })).toBeUndefined();
});
