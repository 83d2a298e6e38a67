import { volumesHeldBy } from "@drover/lib/chronos/model/block-volumes";
import type { Job } from "@drover/lib/chronos/model/job";
import type { DetachedTask, JobRecord } from "@drover/lib/chronos/model/run";
import { encodeJob, type RecordChange, type Store } from "../state/store";

/** The jobs as seen and modified by one change. */
export class Draft {
  /** Called once the change is stored. A new leader repeats a change that was not, so its effects must wait. */
  readonly afterCommit: (() => void)[] = [];
  private readonly changed = new Map<string, JobRecord | undefined>();

  constructor(
    private readonly records: ReadonlyMap<string, JobRecord>,
    public detached: readonly DetachedTask[],
  ) {}

  get(name: string): JobRecord | undefined {
    return this.changed.has(name) ? this.changed.get(name) : this.records.get(name);
  }

  /** All jobs, as changed so far. */
  jobs(): Map<string, Job> {
    const all = new Map<string, Job>();
    for (const name of new Set([...this.records.keys(), ...this.changed.keys()])) {
      const record = this.get(name);
      if (record) all.set(name, record.job);
    }
    return all;
  }

  put(record: JobRecord): void {
    if (record !== this.get(record.job.name)) this.changed.set(record.job.name, record);
  }

  remove(name: string): void {
    this.changed.set(name, undefined);
  }

  /** Keeps the block volumes of a task reserved after its run is gone, until {@link release}. */
  detach({ taskId, agentId, isToBeKilled }: Omit<DetachedTask, "volumes">, volumes: string[]): void {
    if (volumes.length === 0 || this.isDetached(taskId)) return;
    this.detached = [...this.detached, { taskId, agentId, volumes, isToBeKilled }];
  }

  release(taskId: string): void {
    if (this.isDetached(taskId)) this.detached = this.detached.filter((task) => task.taskId !== taskId);
  }

  private isDetached(taskId: string): boolean {
    return this.detached.some((task) => task.taskId === taskId);
  }

  changes(): RecordChange[] {
    return [...this.changed].flatMap(([name, after]) => {
      const before = this.records.get(name);
      if (before === undefined && after === undefined) return [];
      return [{ name, ...(before ? { before } : {}), ...(after ? { after } : {}) }];
    });
  }
}

/** All jobs in memory. Changes are written to the store in order. */
export class JobRegistry {
  private readonly records = new Map<string, JobRecord>();
  private detached: readonly DetachedTask[] = [];

  /** @param onChange called after every change in memory */
  constructor(
    private readonly store: Store,
    private readonly onChange: () => void,
  ) {}

  load(records: readonly JobRecord[], detached: readonly DetachedTask[]): void {
    this.detached = detached;
    for (const record of records) this.records.set(record.job.name, record);
  }

  get(name: string): JobRecord | undefined {
    return this.records.get(name);
  }

  all(): JobRecord[] {
    return [...this.records.values()];
  }

  detachedTasks(): readonly DetachedTask[] {
    return this.detached;
  }

  /** The block volumes of all tasks that have not exited yet. */
  volumesInUse(): Set<string> {
    const ofRuns = this.all().flatMap(({ job, activity }) => activity.active.flatMap((run) => volumesHeldBy(run, job)));
    return new Set([...ofRuns, ...this.detached.flatMap(({ volumes }) => volumes)]);
  }

  /**
   * Applies an atomic change in memory at once, and resolves when it is stored.
   * @throws the error from `edit`, with nothing changed; HttpError 400 for a job that is too large
   */
  async change(edit: (draft: Draft) => void): Promise<void> {
    const draft = new Draft(this.records, this.detached);
    const { changes, detached } = this.apply(draft, edit);
    if (changes.length > 0 || detached) await this.store.commit(changes, detached);
    for (const effect of draft.afterCommit) effect();
  }

  /** Like {@link change} for any number of independent jobs, but not atomic: a new leader may see only a prefix. */
  async changeEach(edit: (draft: Pick<Draft, "get" | "put">) => void): Promise<void> {
    const { changes } = this.apply(new Draft(this.records, this.detached), edit);
    if (changes.length > 0) await this.store.commitEach(changes);
  }

  /** @returns `detached` only if it changed */
  private apply(
    draft: Draft,
    edit: (draft: Draft) => void,
  ): { changes: RecordChange[]; detached?: readonly DetachedTask[] } {
    edit(draft);
    const changes = draft.changes();
    const detached = draft.detached === this.detached ? undefined : draft.detached;
    if (changes.length === 0 && detached === undefined) return { changes };
    for (const { before, after } of changes) if (after && after.job !== before?.job) encodeJob(after.job);
    for (const { name, after } of changes) {
      if (after) this.records.set(name, after);
      else this.records.delete(name);
    }
    this.detached = draft.detached;
    this.onChange();
    return { changes, detached };
  }
}
