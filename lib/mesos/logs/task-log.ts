import type { Sandbox } from "../sandbox";
import { type Line, type LogOptions, type Notice, streams } from "./entry";
import { IndexedSegments, indexDirectory, PlainSegments } from "./segments";
import { StreamReader } from "./stream-reader";

export type TaskLogOptions = Pick<LogOptions, "lines" | "sinceMs" | "stream" | "timestamps"> & {
  /** Continues an interrupted log. Without times, the lines that were already shown cannot be told from the others. */
  isResumed?: boolean;
};

/** The agent has no output of the task: it has not started yet, or its sandbox has been deleted. */
export class NoOutputError extends Error {}

/** A task's stdout and stderr, merged in the order in which they were written. */
export class TaskLog {
  private readonly readers: StreamReader[];
  private hasBegun = false;
  private hasNoIndex = false;
  private isLastRead = false;
  /** The sizes of the streams at the start of this read. */
  private horizon: number[] = [];
  private notice: string | undefined;
  private hasWarnedOfTimes = false;

  constructor(
    private readonly sandbox: Sandbox,
    private readonly options: TaskLogOptions,
  ) {
    this.readers = (options.stream ? [options.stream] : streams).map(
      (stream) => new StreamReader(stream, new PlainSegments(sandbox, stream), () => this.list()),
    );
  }

  /**
   * Starts to read what has been written since the previous read; the first one starts with the last lines.
   * {@link next} returns the entries. After an error in either, another read continues without loss.
   * @param isLast no read follows, so a line without a newline is not held back
   * @throws NoOutputError, or Error if the agent does not respond
   */
  async read(isLast: boolean): Promise<void> {
    this.isLastRead = isLast;
    await this.list();
    const horizon = this.readers.map(({ end }) => end);
    if (!this.hasBegun) await this.seek();
    this.hasBegun = true;
    this.horizon = horizon;
    // The two sizes are not read at the same instant. A second listing includes everything that precedes the first.
    if (!isLast && this.readers.length > 1 && this.readers.some(({ hasUnread }) => hasUnread)) await this.list();
    this.checkTimes();
  }

  /** The next entry of this read, or undefined at its end. */
  async next(): Promise<Line | Notice | undefined> {
    const { notice } = this;
    this.notice = undefined;
    if (notice !== undefined) return { notice };
    for (;;) {
      let first: { reader: StreamReader; entry: Line | Notice } | undefined;
      let isWithinHorizon = false;
      for (const [index, reader] of this.readers.entries()) {
        const head = await reader.peek(this.isLastRead);
        if (head === undefined) continue;
        isWithinHorizon ||= head.offset < (this.horizon[index] ?? 0);
        if (first === undefined || timeOf(head.entry) < timeOf(first.entry)) first = { reader, entry: head.entry };
      }
      if (first === undefined || !isWithinHorizon) return undefined;
      const { reader, entry } = first;
      reader.take();
      if ("notice" in entry || !this.isTooOld(entry.timeMs)) return entry;
    }
  }

  private isTooOld(timeMs: number | undefined): boolean {
    return timeMs !== undefined && timeMs < (this.options.sinceMs ?? 0);
  }

  private get isIndexed(): boolean {
    return this.readers.every(({ segments }) => segments instanceof IndexedSegments);
  }

  /** Finds the current files of the streams. */
  private async list(): Promise<void> {
    if (await this.listIndex()) return;
    const plain = this.readers.map((reader) => {
      if (reader.segments instanceof PlainSegments) return reader.segments;
      // The task has deleted the index, or the executor could not continue it.
      this.hasNoIndex = true;
      return new PlainSegments(this.sandbox, reader.stream, reader.segments.all.at(-1)?.start);
    });
    let exists = false;
    for (const segments of plain) exists = (await segments.update()) || exists;
    if (!exists) throw new NoOutputError("its slave has no output of it");
    for (const [index, reader] of this.readers.entries()) reader.segments = plain[index] ?? reader.segments;
    // An executor creates its index before it rotates a file, but may have done both since the first request.
    if (plain.some(({ hasRotated }) => hasRotated) && !(await this.listIndex())) this.hasNoIndex = true;
  }

  /** @returns whether there is an index */
  private async listIndex(): Promise<boolean> {
    const listing = this.hasNoIndex ? undefined : await this.sandbox.list(indexDirectory);
    if (listing === undefined) return false;
    for (const reader of this.readers) {
      const { segments, stream } = reader;
      const indexed = segments instanceof IndexedSegments ? segments : new IndexedSegments(this.sandbox, stream);
      indexed.update(listing);
      reader.segments = indexed;
    }
    return true;
  }

  /** Moves the readers to the first line that was asked for. */
  private async seek(): Promise<void> {
    const { lines, sinceMs, isResumed } = this.options;
    const positions = new Map<StreamReader, number>();
    if (this.isIndexed) {
      if (lines < Infinity || sinceMs !== undefined) await this.countBack(this.readers, lines, positions);
    } else if (lines < Infinity || isResumed) {
      for (const reader of this.readers) await this.countBack([reader], isResumed ? 0 : lines, positions);
    }
    for (const [reader, position] of positions) reader.position = position;
  }

  /** Finds where the last `lines` lines of the merged streams begin. It keeps no lines, so it needs little memory. */
  private async countBack(readers: StreamReader[], lines: number, positions: Map<StreamReader, number>): Promise<void> {
    const cursors = [];
    for (const reader of readers) {
      positions.set(reader, reader.end);
      const starts = reader.backwards();
      const head = (await starts.next()).value ?? undefined;
      // Following must not begin in the middle of a line.
      if (head?.isPartial && !this.isLastRead) positions.set(reader, head.offset);
      cursors.push({ reader, starts, head });
    }
    for (let left = lines; left > 0; ) {
      const open = cursors.filter(({ head }) => head !== undefined && !this.isTooOld(head.timeMs));
      if (open.length === 0) return;
      const latest = open.reduce((a, b) => ((b.head.timeMs ?? Infinity) > (a.head.timeMs ?? Infinity) ? b : a));
      positions.set(latest.reader, latest.head.offset);
      if (!latest.head.isGap) left--;
      if (left > 0) latest.head = (await latest.starts.next()).value ?? undefined;
    }
  }

  /** Says once what cannot be done for a task without recorded times. */
  private checkTimes(): void {
    if (this.isIndexed || this.hasWarnedOfTimes) return;
    const { timestamps, sinceMs, isResumed } = this.options;
    const written = this.readers.filter(({ end }) => end > 0).length;
    const effects = [
      written > 1 && "stdout and stderr are read separately, stdout first",
      timestamps && "there are no timestamps",
      isResumed ? "lines may be missing here" : sinceMs !== undefined && "older lines are included",
    ].filter(Boolean);
    if (written === 0 || effects.length === 0) return;
    this.hasWarnedOfTimes = true;
    this.notice = `the times of its lines were not recorded, so ${effects.join(", and ")}`;
  }
}

/** The time by which entries are merged. Those without one come first. */
export function timeOf(entry: Line | Notice): number {
  return "notice" in entry ? -Infinity : (entry.timeMs ?? 0);
}

/** The last lines of a task, for an error message. Empty if they cannot be read. */
export async function lastLines(sandbox: Sandbox, lines: number): Promise<string[]> {
  const log = new TaskLog(sandbox, { lines });
  const texts: string[] = [];
  try {
    await log.read(true);
    for (let entry = await log.next(); entry; entry = await log.next()) if ("text" in entry) texts.push(entry.text);
  } catch {
    // The caller is already reporting a failure.
  }
  return texts;
}
