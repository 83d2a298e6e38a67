import { projectRoot } from "@drover/lib/roots";
import { type Policies, PolicyPack, type ReportViolation, UnknownValueError } from "@pulumi/policy";
import * as pulumi from "@pulumi/pulumi";
import { parseUrn } from "../stacks/cluster-resources";
import { recordedResources } from "../stacks/recorded-state";
import { fromState, type RecordedResource, type Resource, unknown } from "./resource";
import type { Rule } from "./rule";
import { rules } from "./rules";
import { type Finding, StackReview, settingsRule } from "./stack-review";

/** A resource as Pulumi passes it to a policy. */
interface PolicyResource {
  type: string;
  urn: string;
  props: Record<string, unknown>;
  opts: { protect: boolean };
}

export type { Environment } from "../stacks/environment";
export { type Container, containersOf } from "./model/container";
export { type Machine, machineOf, machines } from "./model/machine";
export { type Resource, unknown } from "./resource";
export type { Facts, ResourceRule, Rule, StackRule, Violation } from "./rule";

/** A level is set for each violation, because a cluster's arguments are not known when the pack is loaded. */
function reportAll(findings: readonly Finding[], report: ReportViolation): void {
  for (const { rule, level, message, urn } of findings) {
    const { name, description } = rule;
    // The SDK accepts this form, but does not declare it.
    (report as (violation: unknown) => void)({
      name,
      description,
      message: `${description}\n${message}`,
      enforcementLevel: level,
      urn: urn || undefined,
    });
  }
}

/**
 * Serves Drover's rules, and your own, as a Pulumi policy pack. Each rule sees one cluster at a time.
 * @example
 * policyPack("acme", [{ name: "small", description: "…", level: "mandatory", stack: (resources, facts) => [] }]);
 */
export function policyPack(name: string, extraRules: readonly Rule[] = []): void {
  const stack = pulumi.getStack();
  // Read at once, before the update changes it. The rules report a failure.
  const recorded = recordedResources<RecordedResource>(stack, { cwd: projectRoot }).then((all) => all.map(fromState));
  recorded.catch(() => {});
  const review = new StackReview(stack, pulumi.runtime.allConfig(), recorded);
  // Pulumi passes a new copy to each policy, and reading through its proxies is slow. The first copy serves all.
  const registered = new Map<string, Resource>();
  let whole: readonly Resource[] | undefined;
  const common = ({ name, description, level }: Omit<Rule, "stack" | "resource">) => ({
    name,
    description,
    enforcementLevel: level,
  });
  const policies: Policies = [...rules, ...extraRules].map((rule) =>
    "stack" in rule
      ? {
          ...common(rule),
          validateStack: async (args, report) => {
            whole ??= args.resources.map(fromPulumi);
            reportAll(await review.stack(rule, whole), report);
          },
        }
      : {
          ...common(rule),
          validateResource: async (args, report) =>
            reportAll(await review.resource(rule, registered.get(args.urn) ?? fromPulumi(args)), report),
        },
  );
  // Pulumi runs policies in order, so this one reads a cluster's settings before the others need them.
  policies.unshift({
    ...common(settingsRule),
    validateResource: (args, report) => {
      const resource = fromPulumi(args);
      registered.set(resource.urn, resource);
      whole = undefined;
      reportAll(review.register(resource), report);
    },
  });
  new PolicyPack(name, { policies });
}

/** Pulumi's proxies throw when an unknown value is read. The copy has {@link unknown} instead. */
function plain(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.keys(value).map((key): [string, unknown] => {
    try {
      return [key, plain((value as Record<string, unknown>)[key])];
    } catch (error) {
      if (error instanceof UnknownValueError) return [key, unknown];
      throw error;
    }
  });
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}

function fromPulumi({ type, urn, props, opts }: PolicyResource): Resource {
  return {
    type,
    name: parseUrn(urn).name,
    urn,
    inputs: plain(props) as Record<string, unknown>,
    protect: opts.protect,
  };
}
