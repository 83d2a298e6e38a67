import type { Member } from "../../operations/ready/checks";
import { operationFiles, readIfExists, replaceFile } from "../pulumi/shared-records";
import type { Step } from "./plan";

// A smaller number in an environment's file may be an edit that is not meant yet, and a stack's outputs have the new
// number before slaves go. So only a file tells that autoscale's own change is not finished.

/** A change of the number of slaves that autoscale has begun. */
export interface Scaling {
  to: number;
  /** The slaves that a scale-in removes. They may be out of service. */
  leaving: Member[];
  /** What the update may change, from a preview taken while nothing else was pending. None once abandoned. */
  plan?: Step[];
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
  const noted = JSON.parse(text) as Scaling | number;
  // Earlier releases noted only the number. With an empty plan, `drover up` has to finish that change.
  return typeof noted === "number" ? { to: noted, leaving: [], plan: [] } : noted;
}

/** When the change is done, somebody has written another number, or the cluster has gone. */
export function forgetScaling(stack: string): void {
  replaceFile(fileOf(stack), undefined);
}
