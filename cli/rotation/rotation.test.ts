import { keyRing, seal } from "@drover/lib/sealed-secret";
import { expect, it } from "vitest";
import { assertRotationStepIsSafe, sealedWithOldKey } from "./check-step";
import { nextStep, rotationIn } from "./progress";

function state(begun: number, done?: number) {
  const resource = (kind: string, rotation: number) => ({
    urn: kind,
    type: `drover:index:${kind}`,
    inputs: { rotation },
  });
  return {
    deployment: { resources: [resource("Identity", begun), ...(done ? [resource("RotationDone", done)] : [])] },
  };
}

it.each([
  [0, undefined, 1],
  [1, undefined, 1],
  [1, 1, 2],
  [3, 2, 3],
])("with step %s started and %s done, takes step %s", (begun, done, next) => {
  const progress = rotationIn(state(begun, done));
  expect(progress && nextStep(progress)).toBe(next);
});

it("rejects a higher step while an interrupted one is unfinished", async () => {
  await expect(assertRotationStepIsSafe("prod", 2, state(1))).rejects.toThrow("step 1 has not reached all of prod");
  await assertRotationStepIsSafe("prod", 1, state(1));
});

it("lists the definitions that need the old key", () => {
  const [fresh, old] = ["a".repeat(64), "b".repeat(64)];
  const ring = keyRing([fresh, old]);
  const definitions = [
    { id: "/new", env: { A: seal(ring, "a") } },
    { id: "/both", env: { A: seal(ring, "a") }, secrets: { b: { source: seal(old, "b") } } },
    { id: "/chance", cmd: "echo sealed:letter" },
    { name: "nightly", environmentVariables: [{ name: "A", value: seal(old, "a") }] },
  ];
  expect(sealedWithOldKey(definitions, ring)).toEqual(["/both", "the job nightly"]);
});
