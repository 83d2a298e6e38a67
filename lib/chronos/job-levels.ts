import { dependencyLevels, type Levels } from "../dependency-levels";

/** Chronos rejects a job whose parent does not exist yet, so parents come first. Those outside the list are ignored. */
export function jobLevels<Job>(
  jobs: readonly Job[],
  definitionOf: (job: Job) => { name?: unknown; parents?: unknown },
): Levels<Job> {
  const byName = new Map(jobs.map((job) => [definitionOf(job).name, job]));
  const parentsOf = (job: Job) =>
    [definitionOf(job).parents ?? []].flat().flatMap((name) => byName.get(String(name)) ?? []);
  return dependencyLevels<Job>(new Map(jobs.map((job) => [job, parentsOf(job)])));
}
