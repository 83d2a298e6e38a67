import type { JobRow } from "../../live/rows";

export interface TreeRow {
  job: JobRow;
  /** 0 for a scheduled job. */
  depth: number;
}

/** Sorts jobs by name, with each dependent job below its first parent. */
export function jobTree(jobs: Iterable<JobRow>): TreeRow[] {
  const waiting = new Map([...jobs].sort((a, b) => a.name.localeCompare(b.name)).map((job) => [job.name, job]));
  const take = (job: JobRow, depth: number): TreeRow[] => {
    if (!waiting.delete(job.name)) return [];
    const children = [...waiting.values()].filter(({ parents }) => parents[0] === job.name);
    return [{ job, depth }, ...children.flatMap((child) => take(child, depth + 1))];
  };
  const roots = [...waiting.values()].filter(({ parents }) => !waiting.has(parents[0] ?? ""));
  // Jobs in a dependency cycle have no root.
  return [...roots, ...waiting.values()].flatMap((job) => take(job, 0));
}
