import { dataLossMessage, deletedData, type RecordedResource } from "../../../operations/data/losses";
import type { DataPlan } from "../../../operations/data/plan";
import type { Operation } from "../../../operations/operation";
import { declaredIn } from "../../../operations/workloads/declared";
import { allowsDeleting, type DeletePermission } from "../../../stacks/delete-data";
import { recordedResources } from "./recorded-state";

export interface CheckDataArgs {
  stack: string;
  /** The stack's name as the backend knows it. */
  qualifiedStack: string;
  plan: DataPlan;
  permission: DeletePermission;
}

export interface CheckDataResult {
  /** Why the update must not start; empty when it may. */
  refusal: string;
}

/**
 * Decides whether an update may start. The program calls it before it registers any resource, also under `--target`. A
 * check at the time of deletion would come after other changes, and never for the disks that a cloud's provider deletes.
 */
export async function checkData(args: CheckDataArgs, operation?: Operation): Promise<CheckDataResult> {
  const { stack, qualifiedStack, plan, permission } = args;
  declaredIn(operation).addPlan(plan);
  const resources = await recordedResources<RecordedResource>(qualifiedStack).catch((error: Error) => error);
  if (resources instanceof Error) {
    return {
      refusal: `cannot check whether this update deletes data, so nothing was changed. The state of ${stack} is unreadable: ${resources.message}`,
    };
  }
  const refused = deletedData(resources, plan).filter(({ name }) => !allowsDeleting(permission, name));
  return { refusal: refused.length > 0 ? dataLossMessage(stack, refused) : "" };
}
