import { resourcesIn, type State } from "../pulumi/deployment";

/** How far a cluster's secrets have come. */
export interface RotationProgress {
  /** The last step that an update has begun. */
  step: number;
  /** Whether it has reached all of the cluster. */
  isDone: boolean;
}

/** Undefined for a cluster that has no secrets yet. */
export function rotationIn(state: State): RotationProgress | undefined {
  const stepOf = (kind: string) => {
    const found = resourcesIn(state).find(({ type }) => type === `drover:index:${kind}`);
    return found && Number(found.inputs?.rotation ?? 0);
  };
  const step = stepOf("Identity");
  return step === undefined ? undefined : { step, isDone: step === (stepOf("RotationDone") ?? 0) };
}

/** The step to take now: the state says it, and not the environment's file, which a run that failed has changed, too. */
export function nextStep({ step, isDone }: RotationProgress): number {
  return isDone ? step + 1 : step;
}
