/**
 * Formats a CPU count exactly as the official plugin does: `1.0`, `0.5`, `0.25`, but `10.`.
 * Any other spelling in a program would replace the container on every update.
 */
export function cpusText(cpus: number): string {
  const text = cpus.toFixed(9);
  const zeros = text.split("0").length - 1;
  return zeros === 9 ? cpus.toFixed(1) : text.replace(/0+$/, "");
}
