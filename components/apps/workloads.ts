import { warningsIn } from "@drover/lib/definitions/lint/lint";
import { inspectDefinitions } from "@drover/lib/definitions/read";
import * as pulumi from "@pulumi/pulumi";
import type { Tree } from "../../operations/workloads/members";
import { labelPattern } from "../../stacks/patterns";
import type { Cluster } from "../cluster";
import { isPending, type Variables } from "../cluster-args";
import { addToPlan } from "../data-plan";
import { chronosInputs, marathonInputs, openClusters } from "./apps";

interface WorkloadArgs {
  /** The cluster that runs it. */
  cluster: Cluster;
  /** Environment variables, which override the definition's. They must not be secret. */
  variables?: Variables;
  /** Secret environment variables. They are encrypted in the state, and in what Marathon and Chronos show. */
  secrets?: Variables;
}

export interface AppArgs extends WorkloadArgs {
  /** Marathon's JSON. Any value may be an output, except `id`, `apps`, `groups`, `container` and its `volumes`. */
  definition: { id: string; [field: string]: unknown };
  /** Time that `up` waits for all instances to become healthy. Default: 300. */
  timeoutSeconds?: number;
  /** Undo a change that is not healthy by then. Default: false. */
  rollBack?: boolean;
  /**
   * First run a change on this many new instances beside the old ones, and remove them if they fail within `watchSeconds`
   * (default: 60). With `promote: false`, they then wait for `drover promote`.
   */
  canary?: { instances: number; watchSeconds?: number; promote?: boolean };
}

export interface JobArgs extends WorkloadArgs {
  /** Chronos's JSON, with a `schedule` or with `parents`. Any value may be an output, except `name`. */
  definition: { name: string; [field: string]: unknown };
}

/** The fields that decide which data an update keeps, and that are not plain values. */
function pendingFields(tree: Tree & { name?: string }): string[] {
  const { id, name, apps, groups, container } = tree;
  const own = Object.entries({ id, name, apps, groups, container, "container.volumes": container?.volumes });
  const members = [apps, groups].flatMap((list) => (Array.isArray(list) ? list : []));
  return [...own.filter(([, value]) => isPending(value)).map(([field]) => field), ...members.flatMap(pendingFields)];
}

/** Validates a workload, and returns what its resource is registered with. */
function locate(
  name: string,
  { cluster, definition }: AppArgs | JobArgs,
  opts: pulumi.CustomResourceOptions | undefined,
) {
  const invalid = (why: string) => new pulumi.RunError(`cannot deploy ${name}: ${why}`);
  const open = openClusters.get(cluster);
  if (!open) throw invalid("`cluster` must be a Cluster");
  const { declaration, target, workloads } = open;
  if (!labelPattern.test(name)) throw invalid("its name must consist of lower-case letters, digits and inner dashes");
  if (!declaration.check.isOpen)
    throw invalid("create it together with its cluster, not after an await or inside apply()");
  if (typeof definition !== "object" || definition === null) throw invalid("`definition` must be an object");
  const [field] = pendingFields(definition);
  if (field) throw invalid(`\`${field}\` must be a plain value, because it decides which data the update keeps`);
  const own = {
    dependsOn: target.ready,
    deletedWith: target.identity,
    additionalSecretOutputs: ["secrets", "secretsKey"],
  };
  return {
    target,
    workloads,
    plan: declaration.plan,
    name: declaration.prefix + name,
    opts: pulumi.mergeOptions(own, opts),
  };
}

/** Logs the warnings that a file with this definition would get. Errors are left to the provider. */
function warnAbout(definition: pulumi.Output<object>, resource: pulumi.Resource): void {
  definition.apply((value) => {
    const inspection = inspectDefinitions("definition", JSON.stringify(value));
    if (inspection.errors.length > 0) return;
    // The text is on one line.
    for (const line of warningsIn([inspection])) void pulumi.log.warn(line.replace(/^definition:1: /, ""), resource);
  });
}

class MarathonWorkload extends pulumi.CustomResource {
  constructor(type: string, name: string, args: AppArgs, opts?: pulumi.CustomResourceOptions) {
    const place = locate(name, args, opts);
    // With the cluster as its parent, only `inCode` tells it from an entry of `drover:apps`.
    const inputs = marathonInputs(place.target, name, args);
    super(type, place.name, { ...inputs, inCode: true }, place.opts);
    warnAbout(inputs.definition, this);
    addToPlan(place.plan, args.definition);
    place.workloads.push(this);
  }
}

/**
 * A Marathon app. `pulumi up` waits until all its instances are healthy.
 * @example
 * new App("web", { cluster, definition: { id: "/web", cmd: "…" }, secrets: { TOKEN: token.result } });
 */
export class App extends MarathonWorkload {
  constructor(name: string, args: AppArgs, opts?: pulumi.CustomResourceOptions) {
    super("drover:index:MarathonApp", name, args, opts);
  }
}

/** A Marathon group. Its variables and secrets go to each of its apps. */
export class Group extends MarathonWorkload {
  constructor(name: string, args: AppArgs, opts?: pulumi.CustomResourceOptions) {
    super("drover:index:MarathonGroup", name, args, opts);
  }
}

/** A Chronos job. A job with `parents` needs them in its `dependsOn`. */
export class Job extends pulumi.CustomResource {
  constructor(name: string, args: JobArgs, opts?: pulumi.CustomResourceOptions) {
    const place = locate(name, args, opts);
    const inputs = chronosInputs(place.target, name, args);
    super("drover:index:ChronosJob", place.name, inputs, place.opts);
    warnAbout(inputs.definition, this);
    place.plan.jobs.push(args.definition.name);
    place.workloads.push(this);
  }
}
