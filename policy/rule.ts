import type { Environment } from "../stacks/environment";
import type { Resource } from "./resource";

/** What a rule knows about a cluster, in addition to its resources. */
export interface Facts {
  environment: Environment;
  /** The cluster's resources before the update; empty for a new one. */
  recorded: readonly Resource[];
}

/** The message gives the problem and the fix. */
export interface Violation {
  urn: string;
  message: string;
}

interface Common {
  /** Its key in `drover:policy.levels`, for Drover's own rules. */
  name: string;
  /** The requirement, as a statement. */
  description: string;
  /** The default level. */
  level: "advisory" | "mandatory";
}

/** A rule about a single resource. A violation stops the update before that resource is changed. */
export interface ResourceRule extends Common {
  resource(resource: Resource, facts: Facts): string[];
}

/** A rule about a cluster as a whole. */
export interface StackRule extends Common {
  stack(resources: readonly Resource[], facts: Facts): Violation[];
}

export type Rule = ResourceRule | StackRule;

/** A rule's level in an environment. */
export function levelOf(rule: Rule, { policy }: Environment): Rule["level"] | "disabled" {
  const levels: Record<string, Rule["level"] | "disabled" | undefined> = policy.levels;
  return levels[rule.name] ?? rule.level;
}

/** Applies rules to a cluster's resources. */
export function violations(rules: readonly Rule[], resources: readonly Resource[], facts: Facts): Violation[] {
  return rules.flatMap((rule) =>
    "stack" in rule
      ? rule.stack(resources, facts)
      : resources.flatMap((resource) =>
          rule.resource(resource, facts).map((message) => ({ urn: resource.urn, message })),
        ),
  );
}
