import { isScheduled, type Job, lastState, parentsOf } from "./job";
import { timetableOf } from "./timetable";

/** How often each parent has succeeded since the child last started. */
export type Rounds = Readonly<Record<string, number>>;

/** The jobs that name this one as a parent. */
export function childrenOf(jobs: Iterable<Job>, name: string): Job[] {
  return [...jobs].filter((job) => parentsOf(job).includes(name));
}

/** Whether a job with these parents would depend on itself. */
export function wouldCreateCycle(jobs: ReadonlyMap<string, Job>, name: string, parents: readonly string[]): boolean {
  const seen = new Set<string>();
  const open = [...parents];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    if (next === name) return true;
    if (seen.has(next)) continue;
    seen.add(next);
    const job = jobs.get(next);
    if (job) open.push(...parentsOf(job));
  }
  return false;
}

/**
 * Counts a parent's success. The child is due if this is its only parent, or if this success completes a round, which
 * means that the parent's count is now the smallest.
 */
export function countSuccess(
  parents: readonly string[],
  rounds: Rounds,
  parent: string,
): { rounds: Rounds; isDue: boolean } {
  if (parents.length === 1) return { rounds, isDue: true };
  const counted = { ...rounds, [parent]: (rounds[parent] ?? 0) + 1 };
  return { rounds: counted, isDue: counted[parent] === Math.min(...parents.map((each) => counted[each] ?? 0)) };
}

/** `GET graph/dot` */
export function dotGraph(jobs: readonly Job[]): string {
  const numbers = new Map(jobs.map(({ name }, index) => [name, index + 1]));
  const nodes = jobs.map(({ name }) => `  ${numbers.get(name)} [ label="${name}" ];\n`);
  const edges = edgesOf(jobs).map(([parent, child]) => `  ${numbers.get(parent)} -> ${numbers.get(child)};\n`);
  return `digraph G {\n${nodes.join("")}${edges.join("")}}\n`;
}

/**
 * `GET graph/csv`
 * @param stateOf idle, queued or `2 running`
 */
export function csvGraph(jobs: readonly Job[], stateOf: (name: string) => string): string {
  const nodes = jobs.map((job) => `node,${job.name},${lastState(job)},${stateOf(job.name)}\n`);
  const links = edgesOf(jobs).map(([parent, child]) => `link,${parent},${child}\n`);
  return nodes.join("") + links.join("");
}

/** Omits parents that do not exist yet. */
function edgesOf(jobs: readonly Job[]): [parent: string, child: string][] {
  const names = new Set(jobs.map(({ name }) => name));
  return jobs.flatMap((job) =>
    parentsOf(job)
      .filter((parent) => names.has(parent))
      .map((parent): [string, string] => [parent, job.name]),
  );
}

/**
 * A child after one of its parents is deleted. It keeps its other parents and inherits those of the deleted job. Only a
 * child that has no parent left inherits the schedule.
 */
export function orphaned(child: Job, deleted: Job): Job {
  if (isScheduled(child)) return child;
  const { parents, ...rest } = child;
  const others = parents.filter((parent) => parent !== deleted.name);
  if (isScheduled(deleted) && others.length === 0) return { ...rest, ...timetableOf(deleted) };
  return { ...rest, parents: [...new Set([...others, ...parentsOf(deleted)])] };
}
