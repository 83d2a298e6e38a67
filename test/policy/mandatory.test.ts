import { runtime } from "@pulumi/pulumi";
import { expect, it } from "vitest";
import { mandatoryViolations } from "../../policy/mandatory";
import { withInputs, without } from "./broken-stacks/break";
import { openStack, type TestStack } from "./stacks";

const rulesBroken = ({ environment, resources, recorded }: TestStack) =>
  mandatoryViolations(environment, resources, recorded).map((line) => line.split(":")[0]);

it("reports only the rules that are mandatory in the environment", () => {
  expect(rulesBroken(openStack())).toEqual([]);
  expect(rulesBroken(without(openStack(), "ops120-data"))).toEqual(["removals"]);
  const policy = { ...openStack().environment.policy, levels: { removals: "advisory" } };
  expect(rulesBroken(without(openStack({ policy }), "ops120-data"))).toEqual([]);
});

it("reads secret inputs, and skips unknown ones", () => {
  const secret = { [runtime.specialSigKey]: runtime.specialSecretSig, value: ["PASSWORD=plain"] };
  expect(rulesBroken(withInputs(openStack(), "zookeeper-ops110", { envs: secret }))).toEqual(["clear-secrets"]);
  expect(rulesBroken(withInputs(openStack(), "ops110-data", { availabilityZone: runtime.unknownValue }))).toEqual([]);
});

it("does not mistake a provider's recorded default for a change", () => {
  const recordedWith = (inputs: Record<string, unknown>) => ({
    ...openStack(),
    recorded: withInputs(openStack(), "ops110-data", inputs).resources,
  });
  expect(rulesBroken(recordedWith({ backupId: "b" }))).toEqual(["replaced-data"]);
  expect(rulesBroken(recordedWith({ backupId: "b", __defaults: ["backupId"] }))).toEqual([]);
});
