import { stepProblem, stepsOfRotation } from "../../operations/rotation/steps";
import { stackFile } from "../../stacks/configuration-error";
import { withCluster } from "../cluster/cluster";
import type { State } from "../pulumi/state";
import { keepSealingKeys, oldestSealingKey, sealingKeysIn } from "../secrets/sealing-keys";
import { describeUser, usersOfOldKey } from "./old-key";
import { rotationIn } from "./progress";

/** @throws Error when the step would lock out part of the cluster */
export function assertRotationStepIsSafe(stack: string, wanted: number, state: State): void {
  const progress = rotationIn(state);
  if (!progress) return;
  const problem = stepProblem(progress.step, wanted);
  if (problem && wanted < progress.step) {
    throw new Error(
      `${problem}. Nothing was changed.\n${stackFile(stack)} is older than the cluster. Pull it, or run: drover config set rotation ${progress.step} -e ${stack}`,
    );
  }
  if (wanted <= progress.step) return;
  if (!progress.isDone) {
    throw new Error(
      `drover:rotation cannot become ${wanted}: step ${progress.step} has not reached all of ${stack}. Finish it with: drover rotate ${stack}`,
    );
  }
  if (problem) throw new Error(`${problem}. Nothing was changed. To take the next step, run: drover rotate ${stack}`);
}

/**
 * Before a step that stops using the old sealing key or revokes it, keeps that key for the sealed values in files.
 * @throws Error when the step would make the secrets of running workloads unreadable
 */
export async function retireSealingKey(stack: string, wanted: number, state: State): Promise<void> {
  if (wanted <= (rotationIn(state)?.step ?? wanted) || wanted % stepsOfRotation === 1) return;
  const ring = wanted % stepsOfRotation === 0 ? sealingKeysIn(state) : undefined;
  const users = ring ? await withCluster(stack, (cluster) => usersOfOldKey(cluster, ring)) : [];
  if (users.length > 0) {
    throw new Error(
      `cannot revoke the old secrets of ${stack}: the old key has sealed secrets of ${users.map(describeUser).join(", ")}. To seal them with the new key and take this step, run: drover rotate ${stack}`,
    );
  }
  await keepSealingKeys(stack, oldestSealingKey(state));
}
