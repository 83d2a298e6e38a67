import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { pulumiCommand } from "@drover/lib/pulumi/command";
import { packageRoot } from "@drover/lib/roots";
import * as pulumi from "@pulumi/pulumi";
import type { Declared } from "../policy/mandatory";
import type { RecordedResource } from "../policy/resource";
import { internalPreviewVariable, resourcesOf } from "../stacks/cluster-resources";
import type { Environment } from "../stacks/environment";
import { recordedResources } from "../stacks/recorded-state";

// Pulumi loads a policy pack only for `--policy-pack`, which neither a project nor a variable can set. So that plain
// `pulumi up` stops where `drover up` does, the program checks the mandatory rules itself during the preview.

interface PreviewedCluster {
  environment: Environment;
  prefixes: readonly string[];
  /** The stack's name as the backend knows it. */
  qualifiedStack: string;
}

function isPackLoaded(): boolean {
  const pack = realpathSync(join(packageRoot, "policy"));
  const given = pulumiCommand()?.paths("--policy-pack") ?? [];
  return given.some((path) => existsSync(path) && realpathSync(path) === pack);
}

async function resolved({ resource, type, name, props, opts }: pulumi.ResourceTransformationArgs): Promise<Declared> {
  // The resource is still being constructed.
  await setImmediate();
  const urn = await new Promise<string>((resolve) => resource.urn.apply(resolve));
  return { type, urn, protect: opts.protect, inputs: await pulumi.runtime.serializeProperties(name, props) };
}

async function check(
  { environment, prefixes, qualifiedStack }: PreviewedCluster,
  declared: readonly Promise<Declared>[],
): Promise<void> {
  await setImmediate();
  let resources: Declared[] = [];
  // Resolving an output may declare more resources.
  while (resources.length < declared.length) resources = await Promise.all(declared);
  const state = await recordedResources<RecordedResource>(qualifiedStack, { cli: pulumiCommand()?.executable });
  // Other runs do not pay for loading the rules.
  const { mandatoryViolations } = require("../policy/mandatory") as typeof import("../policy/mandatory");
  const found = mandatoryViolations(environment, resources, resourcesOf(state, prefixes));
  // A program that has failed may have declared only a part of the cluster.
  if (found.length === 0 || pulumi.log.hasErrors()) return;
  const list = found.map((line) => `  - ${line}\n`).join("");
  const error = new pulumi.RunError(`${environment.name} violates mandatory policies:\n${list}Nothing was changed.`);
  // Once the program has returned its outputs, the SDK prints the stack of any error.
  throw Object.assign(error, { stack: undefined });
}

/**
 * Fails a preview that violates a mandatory rule, unless the policy pack does that.
 * @returns transformations for the cluster's resources, which only observe them
 */
export function checkRulesInPreview(cluster: PreviewedCluster): pulumi.ResourceTransformation[] {
  // Under mocks there is no engine, and no state to read.
  if (!cluster.environment.policy.previewFirst || !pulumi.runtime.isDryRun() || !pulumi.runtime.getEngine()) return [];
  if (process.env[internalPreviewVariable] || isPackLoaded()) return [];
  const declared: Promise<Declared>[] = [];
  // The SDK reports a rejected promise as the program's error.
  void check(cluster, declared);
  return [(args) => void declared.push(resolved(args))];
}
