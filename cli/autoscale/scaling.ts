import type { Member } from "@drover/lib/http/tunnel";
import type { PreviewStep } from "../cluster/slave-volumes";
import { readIfExists, replaceFile } from "../host/files";
import { operationFiles } from "../pulumi/shared-records";

// A smaller number in the environment file may be somebody's unapplied edit, and the stack's outputs change before
// slaves are removed. So only this record shows that autoscale's own change is unfinished.

/** A change of the number of slaves that autoscale has started. */
export interface Scaling {
  to: number;
  /** The slaves that a scale-in removes. They may be out of service. */
  leaving: Member[];
  /** What the update may change, from a preview taken while nothing else was pending. None once abandoned. */
  plan?: PreviewStep[];
  /** When the slaves could not be emptied and the change was given up. The cool-down counts from then. */
  abandonedMs?: number;
}

const fileOf = (stack: string) => operationFiles(stack).autoscale;

/** Call it before a slave is taken out of service, and before the number is written into the environment's file. */
export function recordScaling(stack: string, change: Scaling): void {
  replaceFile(fileOf(stack), JSON.stringify(change));
}

/** A change that autoscale started and that has not succeeded yet. */
export function unfinishedScaling(stack: string): Scaling | undefined {
  const text = readIfExists(fileOf(stack));
  if (!text) return undefined;
  const recorded = JSON.parse(text) as Scaling | number;
  // Earlier releases recorded only the number. With an empty plan, `drover up` has to finish that change.
  return typeof recorded === "number" ? { to: recorded, leaving: [], plan: [] } : recorded;
}

/** Call it when the change is finished or superseded. */
export function forgetScaling(stack: string): void {
  replaceFile(fileOf(stack), undefined);
}
