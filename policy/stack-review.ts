import {
  type ClusterSettings,
  parseUrn,
  resourcesOf,
  type StackConfig,
  settingsType,
} from "../stacks/cluster-resources";
import type { Environment } from "../stacks/environment";
import { environmentOfSettings, permittedByStack } from "../stacks/reader";
import type { Resource } from "./resource";
import { type Facts, levelOf, type ResourceRule, type Rule, type StackRule, type Violation } from "./rule";

/** A violation, at the level that its cluster gives the rule. */
export interface Finding extends Violation {
  rule: Pick<Rule, "name" | "description">;
  level: Rule["level"];
}

/** Its level cannot be lowered: without the settings, no other rule can be checked. */
export const settingsRule = {
  name: "settings",
  description: "Every cluster records its arguments, and they are valid.",
  level: "mandatory",
} as const;

interface ReviewedCluster {
  environment: Environment;
  prefixes: readonly string[];
  /** Its part of the recorded state. */
  recorded?: readonly Resource[];
}

/** Applies rules to each cluster of a stack, with the arguments that the program really used. Other resources are ignored. */
export class StackReview {
  private readonly clusters = new Map<string, ReviewedCluster>();
  /** Stack policies receive outputs, which may lack inputs in a provider's preview. */
  private readonly inputs = new Map<string, Resource["inputs"]>();

  constructor(
    private readonly stackName: string,
    private readonly config: StackConfig,
    private readonly recorded: Promise<readonly Resource[]>,
  ) {}

  /** Takes every resource before any rule does. Fails one whose cluster has no readable settings. */
  register({ urn, type, inputs }: Resource): Finding[] {
    const { prefix, isDrover } = parseUrn(urn);
    const failed = (message: string) => [{ rule: settingsRule, level: settingsRule.level, urn, message }];
    this.inputs.set(urn, inputs);
    if (type === settingsType) {
      const settings = inputs as unknown as ClusterSettings;
      try {
        const permitted = permittedByStack(this.stackName, this.config, settings.environment);
        this.clusters.set(prefix, {
          environment: environmentOfSettings(settings, permitted),
          prefixes: [...settings.prefixes],
        });
      } catch (error) {
        return failed(
          `the cluster's arguments cannot be read; use the same Drover version for the program and the pack: ${(error as Error).message}`,
        );
      }
    }
    // A cluster's own component is named after the cluster, without a prefix.
    if (!isDrover || type === "drover:index:Cluster" || this.clusters.has(prefix)) return [];
    return failed(
      "this resource belongs to no cluster with recorded settings, so no rule can be checked; create it with Drover's Cluster",
    );
  }

  async resource(rule: ResourceRule, resource: Resource): Promise<Finding[]> {
    const { prefix, isDrover } = parseUrn(resource.urn);
    const cluster = isDrover ? this.clusters.get(prefix) : undefined;
    if (!cluster) return [];
    return this.findings(rule, cluster, (facts) =>
      rule.resource(resource, facts).map((message) => ({ urn: resource.urn, message })),
    );
  }

  async stack(rule: StackRule, seen: readonly Resource[]): Promise<Finding[]> {
    const resources = seen.map((each) => ({ ...each, inputs: { ...each.inputs, ...this.inputs.get(each.urn) } }));
    const found = [...this.clusters].map(([prefix, cluster]) =>
      this.findings(rule, cluster, (facts) => rule.stack(resourcesOf(resources, [prefix]), facts)),
    );
    return (await Promise.all(found)).flat();
  }

  private async findings(
    rule: Rule,
    cluster: ReviewedCluster,
    check: (facts: Facts) => Violation[],
  ): Promise<Finding[]> {
    const { environment } = cluster;
    const level = levelOf(rule, environment);
    if (level === "disabled") return [];
    cluster.recorded ??= resourcesOf(await this.recorded, cluster.prefixes);
    return check({ environment, recorded: cluster.recorded }).map((violation) => ({ ...violation, rule, level }));
  }
}
