import { appendFileSync } from "node:fs";
import type { EngineLog } from "../../../operations/plugin-server";
import {
  type ClusterSettings,
  machinePlanVariable,
  parseUrn,
  type Recorded,
  resourcesOf,
  settingsType,
} from "../../../stacks/cluster-resources";
import { linesOf, type MachineChange, MachinePlan } from "./machine-plan";

/** Reports what a run does to each machine, while Pulumi compares the resources. */
export class Explainer {
  /** By the prefixes of their clusters. A destroy or a refresh has none. */
  private readonly plans = new Map<string, { plan: MachinePlan; prefix: string }>();
  private readonly checked = new Set<string>();

  constructor(private readonly log: Pick<EngineLog, "write">) {}

  /** @param resources the state before the run */
  start(clusters: readonly ClusterSettings[], resources: readonly Recorded[]): void {
    for (const wanted of clusters) {
      const before = resources.find(
        ({ type, inputs }) => type === settingsType && inputs?.environment === wanted.environment,
      );
      const own = resourcesOf(resources, wanted.prefixes);
      const plan = new MachinePlan(wanted, before?.inputs as ClusterSettings | undefined, own);
      // With one cluster, the machines' names are unique.
      const prefix = clusters.length > 1 ? (wanted.prefixes[0] ?? "") : "";
      for (const each of wanted.prefixes) this.plans.set(each, { plan, prefix });
      this.print(prefix, plan.start());
    }
  }

  check(urn: string): void {
    this.checked.add(urn);
  }

  diff(urn: string, olds: object, news: object): void {
    const { type, prefix } = parseUrn(urn);
    const cluster = this.plans.get(prefix);
    if (cluster) this.print(cluster.prefix, cluster.plan.diff({ type, olds, news, isChecked: this.checked.has(urn) }));
  }

  /** Lines without a resource appear in one block, under the stack. */
  private print(prefix: string, changes: readonly MachineChange[]): void {
    const lines = linesOf(changes).map((line) => `${prefix}${line}\n`);
    if (lines.length === 0) return;
    const file = process.env[machinePlanVariable];
    if (file) appendFileSync(file, lines.join(""));
    else this.log.write("info", lines.join(""), "");
  }
}
