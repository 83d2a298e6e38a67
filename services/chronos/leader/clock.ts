import { isScheduled, type Job } from "../model/job";
import type { JobRecord } from "../model/run";
import { nextRunMs } from "../model/timetable";
import type { JobBook } from "./job-registry";
import { fallenDue, isBusy } from "./run-rules";

/** A period of zero must not keep the machine busy. */
const minWaitMs = 20;

/** Puts runs into the queue when their time has come. */
export class Clock {
  /** Parsed once for every definition: a schedule changes with each run only. */
  private readonly dueTimes = new WeakMap<Job, number>();
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  /** @param maxIdleMs time between two looks at least, `--leader_max_idle_time` */
  constructor(
    private readonly book: JobBook,
    private readonly maxIdleMs: number,
    private readonly watch: (work: Promise<unknown>) => void,
  ) {}

  /** Looks at all jobs now, and sets the alarm for the next that is due. */
  readonly look = (): void => {
    clearTimeout(this.timer);
    if (this.isClosed) return;
    const nowMs = Date.now();
    const due = this.book.all().filter((record) => this.nextMs(record) <= nowMs);
    if (due.length > 0) {
      this.watch(
        this.book.changeEach((draft) => {
          for (const record of due) draft.put(fallenDue(record, nowMs));
        }),
      );
    }
    this.setAlarm();
  };

  /** A change may have brought another job to the front. */
  setAlarm(): void {
    clearTimeout(this.timer);
    if (this.isClosed) return;
    const nextMs = this.book
      .all()
      .reduce((least, record) => Math.min(least, this.nextMs(record)), Number.POSITIVE_INFINITY);
    const waitMs = Math.min(Math.max(nextMs - Date.now(), minWaitMs), this.maxIdleMs);
    this.timer = setTimeout(this.look, waitMs);
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
  }

  /** What has to wait for another run is looked at when that one ends: the end is a change. */
  private nextMs(record: JobRecord): number {
    if (isBusy(record)) return Number.POSITIVE_INFINITY;
    const delayed = record.activity.delayed.map(({ notBeforeMs }) => notBeforeMs);
    return Math.min(...delayed, this.scheduledMs(record.job));
  }

  /** Infinite when the job never runs by the clock, or no more. */
  private scheduledMs(job: Job): number {
    if (!isScheduled(job) || job.disabled) return Number.POSITIVE_INFINITY;
    const dueMs = this.dueTimes.get(job) ?? nextRunMs(job, Date.now()) ?? Number.POSITIVE_INFINITY;
    this.dueTimes.set(job, dueMs);
    return dueMs;
  }
}
