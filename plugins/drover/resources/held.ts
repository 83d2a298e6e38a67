import type { SshTarget } from "@drover/lib/ssh/connection";
import { declaredIn, type Operation } from "../../../operations/operation";
import type { Definition } from "../../../operations/workloads/definition";
import type { JobDefinition } from "../../../operations/workloads/job-definition";
import { appsIn } from "../../../operations/workloads/members";
import { heldWorkloadsVariable } from "../../../stacks/cluster-resources";
import type { ResourceHandler } from "../server/resource";

interface WorkloadInputs {
  core: SshTarget[];
  definition: Definition | JobDefinition;
}

function isHeld({ core, definition }: WorkloadInputs, operation: Operation | undefined): boolean {
  const held = process.env[heldWorkloadsVariable];
  if (!held || core[0]?.stack !== held) return false;
  // The registry and Chronos are in no plan, and a restore needs them running.
  const { apps, jobs } = declaredIn(operation);
  if (!("id" in definition)) return jobs.has(definition.name);
  return appsIn(definition as Definition).some(({ id }) => apps.has(id));
}

/**
 * In a rebuilt cluster, an app would initialize its empty volumes before their data is back. While `drover recover`
 * holds workloads, they are only recorded in the state. The restore then deploys them from there, after their data.
 */
export function holdable<Inputs extends WorkloadInputs>(
  handler: ResourceHandler<Inputs, object>,
): ResourceHandler<Inputs, object> {
  return {
    ...handler,
    create: async (news, progress, operation) =>
      isHeld(news, operation) ? {} : handler.create(news, progress, operation),
    update: async (olds, news, progress, operation) =>
      isHeld(news, operation) ? {} : handler.update(olds, news, progress, operation),
  };
}
