import { resealed } from "@drover/lib/sealed-secret";
import type { RecordedResource } from "../../operations/data/plan";
import { type Definition, sealed, withVariables } from "../../operations/workloads/definition";
import { type JobDefinition, withJobVariables } from "../../operations/workloads/job-definition";
import { appsIn, groupsIn } from "../../operations/workloads/members";
import type { Definitions } from "./definitions";

interface WorkloadInputs<D> {
  definition: D;
  secrets?: Record<string, string>;
  secretsKey?: string;
}

function inputsOf<D>(resources: readonly RecordedResource[], ...types: string[]): WorkloadInputs<D>[] {
  return resources
    .filter(({ type }) => types.some((name) => type === `drover:index:${name}`))
    .map(({ inputs }) => inputs as unknown as WorkloadInputs<D>);
}

/**
 * The apps, groups and jobs that Pulumi manages, as the provider sends them to the cluster.
 * @param all the resources of the stack's state, with their secrets revealed
 */
export function declaredDefinitions(all: readonly RecordedResource[], environment: string): Definitions {
  // A stack can have several clusters. States of earlier releases have one, and do not name it.
  const clusterOf = ({ inputs }: RecordedResource) => (inputs?.core as { stack?: string }[] | undefined)?.[0]?.stack;
  const resources = all.filter((resource) => (clusterOf(resource) ?? environment) === environment);
  const trees = inputsOf<Definition>(resources, "MarathonApp", "MarathonGroup").map(
    ({ definition, secrets = {}, secretsKey }) =>
      withVariables(resealed(definition, secretsKey), sealed(secrets, secretsKey)),
  );
  return {
    groups: trees.flatMap(groupsIn).map(({ id }) => ({ id, dependencies: [] })),
    apps: trees.flatMap(appsIn) as Definition[],
    pods: [],
    jobs: inputsOf<JobDefinition>(resources, "ChronosJob").map(({ definition, secrets = {}, secretsKey }) =>
      withJobVariables(resealed(definition, secretsKey), sealed(secrets, secretsKey)),
    ),
  };
}
