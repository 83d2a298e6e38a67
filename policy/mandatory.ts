import { runtime } from "@pulumi/pulumi";
import type { Environment } from "../stacks/environment";
import { fromState, type RecordedResource, record, texts, unknown } from "./resource";
import { levelOf, violations } from "./rule";
import { rules } from "./rules";

/** A resource whose inputs are serialized as the SDK sends them to the engine. */
export type Declared = RecordedResource;

/** Unwraps secrets, and marks unknown values. */
function revealed(value: unknown): unknown {
  if (value === runtime.unknownValue) return unknown;
  if (runtime.isRpcSecret(value)) return revealed(runtime.unwrapRpcSecret(value));
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(revealed);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, revealed(inner)]));
}

/** Removes the defaults that a provider has added to recorded inputs. The program's own inputs lack them. */
function withoutDefaults(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(withoutDefaults);
  const added = ["__defaults", ...texts(record(value).__defaults)];
  const own = Object.entries(value).filter(([key]) => !added.includes(key));
  return Object.fromEntries(own.map(([key, inner]) => [key, withoutDefaults(inner)]));
}

/** Applies the mandatory rules to one cluster without a policy pack. @returns a line for each violation */
export function mandatoryViolations(
  environment: Environment,
  declared: readonly Declared[],
  state: readonly RecordedResource[],
): string[] {
  const resources = declared.map((each) => fromState({ ...each, inputs: record(revealed(each.inputs)) }));
  const recorded = state.map((each) => fromState({ ...each, inputs: record(withoutDefaults(each.inputs)) }));
  return rules
    .filter((rule) => levelOf(rule, environment) === "mandatory")
    .flatMap((rule) =>
      violations([rule], resources, { environment, recorded }).map(({ message }) => `${rule.name}: ${message}`),
    );
}
