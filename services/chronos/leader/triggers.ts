import { childrenOf, countSuccess } from "@drover/lib/chronos/model/graph";
import { isScheduled } from "@drover/lib/chronos/model/job";
import { type JobRecord, newRun } from "@drover/lib/chronos/model/run";
import type { Draft } from "./job-registry";
import { enqueued, withActive } from "./run-rules";

/** Records a job's success with its children, and queues those whose parents have all succeeded. */
export function triggerChildren(draft: Draft, parent: string, nowMs: number): void {
  for (const child of childrenOf(draft.jobs().values(), parent)) {
    const record = draft.get(child.name);
    if (record === undefined || isScheduled(record.job)) continue;
    const { rounds, isDue } = countSuccess(record.job.parents, record.activity.rounds, parent);
    const counted =
      rounds === record.activity.rounds ? record : { ...record, activity: { ...record.activity, rounds } };
    draft.put(isDue ? triggered(counted, nowMs) : counted);
  }
}

/** A running child that is not concurrent misses the trigger. Its status reports that. */
function triggered(record: JobRecord, nowMs: number): JobRecord {
  const [run] = record.activity.active;
  if (run === undefined || record.job.concurrent) return enqueued(record, newRun(record.job, nowMs), nowMs);
  return run.blocksSinceMs === undefined ? withActive(record, { ...run, blocksSinceMs: nowMs }) : record;
}
