import type { Instance } from "@drover/lib/marathon/model/instance";
import type { TaskState } from "@drover/lib/mesos/types";
import { launchOf } from "../placement/task-id";

/** The terminal states of a launch that Mesos rejected, or that never reached the agent. */
const notLaunched: readonly TaskState[] = ["TASK_ERROR", "TASK_DROPPED", "TASK_GONE"];

/**
 * The instance that stays reserved for its next task after a terminal state, if any. Volumes are given up only on
 * `wipe`, when an operator marks the agent as gone, or when the app is removed.
 */
export function reservedAfter(instance: Instance, state: TaskState, appExists: boolean): Instance | undefined {
  if (instance.volumes === undefined || instance.wipe || !appExists) return undefined;
  if (state === "TASK_GONE_BY_OPERATOR") return undefined;
  // Volumes are created with the first launch, and hold data only once a task has run.
  if (hasNeverRun(instance) && (!instance.isConfirmed || notLaunched.includes(state))) return undefined;
  return { ...instance, state: "RESERVED", goal: "run" };
}

/** True if Mesos rejected the launch that created the instance's volumes, so that they are certainly empty. */
export function hasEmptyVolumes(instance: Instance, state: TaskState): boolean {
  return hasNeverRun(instance) && (state === "TASK_ERROR" || state === "TASK_DROPPED");
}

/** The other reservations that hold an instance's data: the target of its move, and the sources of earlier ones. */
export function copiesOf({ move, movedFrom = [] }: Instance): Pick<Instance, "id" | "role">[] {
  return move?.target ? [...movedFrom, { id: move.id, role: move.target.role }] : movedFrom;
}

function hasNeverRun({ taskId, startedAt }: Instance): boolean {
  return launchOf(taskId) === 1 && startedAt === undefined;
}
