import { resourcesIn, type State } from "../pulumi/state";

/** The progress of a cluster's secret rotation. */
export interface RotationProgress {
  /** The last step that an update has started. */
  step: number;
  /** Whether that step has reached the whole cluster. */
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

/** The step to take now. It follows the state, because a failed run has already changed the environment file. */
export function nextStep({ step, isDone }: RotationProgress): number {
  return isDone ? step + 1 : step;
}
