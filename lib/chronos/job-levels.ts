/**
 * Chronos rejects a job whose parent does not exist yet. This groups jobs into levels, each with its parents in earlier
 * ones. Parents outside the list are ignored.
 * @returns also the jobs that are in a cycle, or descend from one
 */
export function jobLevels<Job>(
  jobs: readonly Job[],
  definitionOf: (job: Job) => { name?: unknown; parents?: unknown },
): { levels: Job[][]; cyclic: Job[] } {
  const levels: Job[][] = [];
  for (let left = [...jobs]; ; ) {
    const names = new Set(left.map((job) => definitionOf(job).name));
    const waits = (job: Job) => [definitionOf(job).parents ?? []].flat().some((parent) => names.has(String(parent)));
    const level = left.filter((job) => !waits(job));
    if (level.length === 0) return { levels, cyclic: left };
    levels.push(level);
    left = left.filter(waits);
  }
}
