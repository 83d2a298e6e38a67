import { setTimeout as delay } from "node:timers/promises";
import type { Sandbox } from "../sandbox";
import type { Line, LogEntry, LogOptions, LogOutput, LogResult, Notice } from "./entry";
import { NoOutputError, TaskLog, timeOf } from "./task-log";

const pollMs = 500;

/** The approximate size of one batch of output, and of an entry without its text. */
const batchSize = 64 * 1024;
const entrySize = 100;

/** How often the last read of a followed task is tried, since nothing would make up for it later. */
const lastReadTries = 3;

/** How many finished tasks are remembered, so that they are not read again. */
const maxRemembered = 10_000;

/** Less than the difference between any two recorded times. */
const halfMicrosecond = 0.0005;

export interface LogSource {
  taskId: string;
  /** The prefix of its lines. */
  name: string;
  sandbox: Sandbox;
  hasEnded?: boolean;
  /** Printed after its last line, such as why it exited. */
  epilogue?: string;
}

/** The tasks to read now. A task that is no longer listed has ended. */
export interface LogSources {
  tasks: LogSource[];
  /** Whether more tasks may come. */
  isOpen: boolean;
}

/**
 * Reads the output of several tasks. Their past lines are merged by time. When following, each task is then read on
 * its own, so that an unreachable slave delays no other, and new tasks are read from their first line.
 * @param findTasks is called again and again while following
 * @param isTransient whether following should continue after this error from `findTasks`
 */
export async function readLogs(
  findTasks: () => Promise<LogSources>,
  options: LogOptions,
  output: LogOutput,
  isTransient: (error: unknown) => boolean = () => false,
): Promise<LogResult> {
  const { follow, most = Infinity } = options;
  const stopping = new AbortController();
  const signal = AbortSignal.any([stopping.signal, ...(options.signal ? [options.signal] : [])]);
  const followed = new Map<string, { task: FollowedTask; done: Promise<void> }>();
  const seen = new Set<string>();
  const result: LogResult = { tasks: 0, hasFailed: false };
  let hasSkipped = false;

  const add = async (sources: LogSource[], isNew: boolean): Promise<void> => {
    const unseen = sources.filter(({ taskId }) => !seen.has(taskId) && !followed.has(taskId));
    const added = unseen.slice(0, Math.max(0, most - followed.size));
    if (added.length < unseen.length && !hasSkipped) {
      hasSkipped = true;
      await output([{ notice: `only ${most} of ${followed.size + unseen.length} tasks are shown` }]);
    }
    // A task that had to wait for its turn may have a long past.
    const lines = isNew && !hasSkipped ? Infinity : options.lines;
    const tasks = added.map((source) => new FollowedTask(source, { ...options, lines, signal }, output));
    result.tasks += tasks.length;
    if (!isNew) await readOnce(tasks, output, signal);
    for (const task of tasks) {
      const done = task.follow(!isNew).then(() => {
        result.hasFailed ||= task.hasFailed;
        followed.delete(task.source.taskId);
        seen.add(task.source.taskId);
        if (seen.size > maxRemembered) seen.delete(seen.values().next().value ?? "");
      });
      // The error is thrown below.
      done.catch(() => stopping.abort());
      followed.set(task.source.taskId, { task, done });
    }
  };

  try {
    let found = await findTasks();
    await add(found.tasks, false);
    while (follow && !signal.aborted && (found.isOpen || found.tasks.some(({ hasEnded }) => !hasEnded))) {
      await pause(signal);
      found = await findTasks().catch((error) => (isTransient(error) ? found : Promise.reject(error)));
      const listed = new Map(found.tasks.map((source) => [source.taskId, source]));
      for (const [taskId, { task }] of followed) task.source = listed.get(taskId) ?? { ...task.source, hasEnded: true };
      await add(found.tasks, true);
    }
    await Promise.all([...followed.values()].map(({ done }) => done));
    return result;
  } finally {
    stopping.abort();
  }
}

function pause(signal: AbortSignal): Promise<void> {
  return delay(pollMs, undefined, { signal }).catch(() => {});
}

/** A task's log, with errors turned into notices. */
class FollowedTask {
  isDone = false;
  hasFailed = false;
  private readonly log: TaskLog;
  private isLastRead = false;
  private error: Error | undefined;
  private hasReportedError = false;
  private failedLastReads = 0;

  constructor(
    public source: LogSource,
    private readonly options: LogOptions & { signal: AbortSignal },
    private readonly output: LogOutput,
  ) {
    const resumeMs = options.resume?.[source.name];
    const sinceMs = resumeMs === undefined ? options.sinceMs : resumeMs + halfMicrosecond;
    this.log = new TaskLog(source.sandbox, { ...options, sinceMs, isResumed: options.resume !== undefined });
  }

  async follow(hasRead: boolean): Promise<void> {
    const { signal } = this.options;
    for (let waits = hasRead; !this.isDone && !signal.aborted; waits = true) {
      if (waits) await pause(signal);
      if (!signal.aborted) await readOnce([this], this.output, signal);
    }
  }

  async begin(): Promise<void> {
    this.isLastRead = !this.options.follow || this.source.hasEnded === true;
    this.error = undefined;
    await this.log.read(this.isLastRead).catch((error: Error) => {
      this.error = error;
    });
  }

  async next(): Promise<Line | Notice | undefined> {
    try {
      return this.error ? undefined : await this.log.next();
    } catch (error) {
      this.error = error as Error;
      return undefined;
    }
  }

  /** Ends a read. @returns the notices that follow its lines */
  end(): LogEntry[] {
    const { error, source } = this;
    const isMissing = error instanceof NoOutputError;
    const isRetried = error && !isMissing && this.options.follow && this.failedLastReads < lastReadTries - 1;
    if (this.isLastRead && isRetried) this.failedLastReads++;
    else if (this.isLastRead) {
      [this.isDone, this.hasFailed] = [true, error !== undefined && !isMissing];
      return [
        ...(error ? [{ source: source.name, notice: `cannot read its output: ${error.message}` }] : []),
        ...(source.epilogue ? [{ notice: `${source.name} ${source.epilogue}` }] : []),
      ];
    }
    // A task that is about to start has no files yet.
    const isNew = error && !isMissing && !this.hasReportedError;
    this.hasReportedError = error !== undefined && !isMissing;
    return isNew ? [{ source: source.name, notice: `cannot read its output, still trying: ${error.message}` }] : [];
  }
}

/** Reads what the tasks have written so far, merged by time. */
async function readOnce(tasks: readonly FollowedTask[], output: LogOutput, signal: AbortSignal): Promise<void> {
  const heads = await Promise.all(tasks.map((task) => task.begin().then(() => task.next())));
  let batch: LogEntry[] = [];
  let [size, lastTime] = [0, 0];
  while (!signal.aborted) {
    let first = -1;
    for (const [index, head] of heads.entries()) {
      const best = heads[first];
      if (head && (best === undefined || timeOf(head) < timeOf(best))) first = index;
    }
    const [task, entry] = [tasks[first], heads[first]];
    if (task === undefined || entry === undefined) break;
    // The lines of one write have the same time. They stay in one batch if possible, because `resume` continues after a time.
    if (size >= batchSize * (timeOf(entry) === lastTime ? 4 : 1)) {
      await output(batch);
      [batch, size] = [[], 0];
    }
    batch.push({ source: task.source.name, ...entry });
    size += entrySize + ("text" in entry ? entry.text.length : 0);
    lastTime = timeOf(entry);
    heads[first] = await task.next();
  }
  batch.push(...tasks.flatMap((task) => task.end()));
  if (batch.length > 0) await output(batch);
}
