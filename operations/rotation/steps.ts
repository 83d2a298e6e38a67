/** `drover:rotation` counts steps. A rotation has three: accept the new secrets, use them, and revoke the old ones. */
export const stepsOfRotation = 3;

/** The generations of secrets that are accepted after a step; the first is in use. [0], [0, 1], [1, 0], [1], [1, 2], … */
export function generationsAt(step: number): [number, ...number[]] {
  const old = Math.floor(step / stepsOfRotation);
  const phase = step % stepsOfRotation;
  if (phase === 0) return [old];
  return phase === 1 ? [old, old + 1] : [old + 1, old];
}

/** Why one update cannot move between two steps. Going back is allowed only where it loses no secret. */
export function stepProblem(before: number, wanted: number): string | undefined {
  const isBack = wanted === before - 1 && before % stepsOfRotation === 2;
  if (wanted === before || wanted === before + 1 || isBack) return undefined;
  return `secrets change one step at a time: drover:rotation is ${before}, and can become ${before + 1}, not ${wanted}`;
}
