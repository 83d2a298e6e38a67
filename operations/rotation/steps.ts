/** `drover:rotation` counts steps, and a rotation has so many: accept new secrets, use them, refuse the old ones. */
export const stepsOfRotation = 3;

/** The generations of secrets that are accepted after a step; the first is in use. [0], [0, 1], [1, 0], [1], [1, 2], … */
export function generationsAt(step: number): [number, ...number[]] {
  const old = Math.floor(step / stepsOfRotation);
  const phase = step % stepsOfRotation;
  if (phase === 0) return [old];
  return phase === 1 ? [old, old + 1] : [old + 1, old];
}

/** Why one update cannot lead from one step to another. The only way back is the one on which no secret is lost. */
export function stepProblem(before: number, wanted: number): string | undefined {
  const isBack = wanted === before - 1 && before % stepsOfRotation === 2;
  if (wanted === before || wanted === before + 1 || isBack) return undefined;
  return `secrets change one step at a time: drover:rotation is ${before}, and can become ${before + 1}, not ${wanted}`;
}
