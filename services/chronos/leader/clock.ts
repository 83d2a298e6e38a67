import { isScheduled, type Job } from "@drover/lib/chronos/model/job";
import type { JobRecord } from "@drover/lib/chronos/model/run";
import { nextRunMs } from "@drover/lib/chronos/model/timetable";
import type { JobRegistry } from "./job-registry";
import { isBusy, withDueRun } from "./run-rules";

/** Prevents a busy loop for a period of zero. */
const minWaitMs = 20;

/** Queues runs when they are due. */
export class Clock {
  /** Caches parsed schedules. A job object is replaced whenever its schedule changes. */
  private readonly dueTimes = new WeakMap<Job, number>();
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  /** @param maxIdleMs `--leader_max_idle_time`: the longest time between two checks */
  constructor(
    private readonly registry: JobRegistry,
    private readonly maxIdleMs: number,
    private readonly watch: (work: Promise<unknown>) => void,
  ) {}

  /** Queues the runs that are due, and sets the timer for the next one. */
  readonly tick = (): void => {
    clearTimeout(this.timer);
    if (this.isClosed) return;
    const nowMs = Date.now();
    const due = this.registry.all().filter((record) => this.nextMs(record) <= nowMs);
    if (due.length > 0) {
      this.watch(
        this.registry.changeEach((draft) => {
          for (const record of due) draft.put(withDueRun(record, nowMs));
        }),
      );
    }
    this.resetTimer();
  };

  /** Call this after every change, since another job may now be due first. */
  resetTimer(): void {
    clearTimeout(this.timer);
    if (this.isClosed) return;
    const nextMs = this.registry
      .all()
      .reduce((earliest, record) => Math.min(earliest, this.nextMs(record)), Number.POSITIVE_INFINITY);
    const waitMs = Math.min(Math.max(nextMs - Date.now(), minWaitMs), this.maxIdleMs);
    this.timer = setTimeout(this.tick, waitMs);
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
  }

  /** A busy job needs no timer: the end of its run is a change, which resets the timer. */
  private nextMs(record: JobRecord): number {
    if (isBusy(record)) return Number.POSITIVE_INFINITY;
    const delayed = record.activity.delayed.map(({ notBeforeMs }) => notBeforeMs);
    return Math.min(...delayed, this.scheduledMs(record.job));
  }

  /** Infinite for a job that is dependent, disabled or has no runs left. */
  private scheduledMs(job: Job): number {
    if (!isScheduled(job) || job.disabled) return Number.POSITIVE_INFINITY;
    const dueMs = this.dueTimes.get(job) ?? nextRunMs(job, Date.now()) ?? Number.POSITIVE_INFINITY;
    this.dueTimes.set(job, dueMs);
    return dueMs;
  }
}
