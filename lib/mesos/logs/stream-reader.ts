import { formatBytes } from "../../backup/format-bytes";
import { maxReadBytes } from "../sandbox";
import type { Line, Notice, Stream } from "./entry";
import { maxRotations, rotatedTooFast, type Segment, type Segments } from "./segments";

/** A longer line is split, so that output without newlines cannot use up the memory. */
export const maxLineBytes = 1024 * 1024;

/** A chunk can have 65,536 lines. Parsing only some at a time lets the console read many tasks in its small heap. */
const maxParsedLines = 256;

const newline = 10;

const noChunk: { from: number; data: Buffer } = { from: 0, data: Buffer.alloc(0) };

/** Where a line begins. */
export interface LineStart {
  offset: number;
  timeMs: number | undefined;
}

/** Reads the lines of one stream. It holds one chunk at a time, and a failed request changes nothing. */
export class StreamReader {
  /** The offset of the next byte to read. */
  position = 0;
  /** Lines and notices that have been read but not taken, in reverse order. */
  private pending: { offset: number; entry: Line | Notice }[] = [];
  /** The beginning of a line whose newline has not been read. */
  private partial: (LineStart & { data: Buffer }) | undefined;
  /** After a gap in a line, its rest is skipped up to this offset. Output without newlines must not stay hidden. */
  private skipsUntil = 0;
  /** The bytes that were read last. */
  private chunk = noChunk;

  /** @param refresh lists the files again */
  constructor(
    readonly stream: Stream,
    public segments: Segments,
    private readonly refresh: () => Promise<void>,
  ) {}

  /** The size of the stream when its files were last listed. */
  get end(): number {
    return this.segments.all.at(-1)?.end ?? 0;
  }

  get hasUnread(): boolean {
    return this.pending.length > 0 || this.position < this.end;
  }

  /**
   * The next entry, without taking it.
   * @param isLastRead a line without a newline counts as complete
   */
  async peek(isLastRead: boolean): Promise<{ offset: number; entry: Line | Notice } | undefined> {
    for (let misses = 0; this.pending.length === 0; ) {
      const segment = this.segments.all.find(({ start, end }) => end > this.position || start > this.position);
      if (segment === undefined) {
        if (!isLastRead || this.partial === undefined) return undefined;
        this.pending = [this.lineOf(this.partial, this.partial.data)];
        this.partial = undefined;
      } else if (segment.start > this.position) {
        await this.skipTo(segment);
      } else if (!(await this.readChunk(segment))) {
        if (++misses > maxRotations) throw rotatedTooFast(this.stream);
        await this.refresh();
      }
    }
    return this.pending.at(-1);
  }

  take(): void {
    this.pending.pop();
  }

  /**
   * The beginnings of the lines, last line first. If older output is gone, the last value is offset 0 with `isGap`.
   * The first has `isPartial` if its line has no newline yet.
   */
  async *backwards(): AsyncGenerator<LineStart & { isGap?: true; isPartial?: boolean }> {
    const { end } = this;
    let isPartial: boolean | undefined;
    let misses = 0;
    // The line that begins at `to` has not been yielded: only the byte before it shows whether one does.
    let following: number | undefined;
    for (let to = end; to > 0; ) {
      const { segments } = this;
      const segment = segments.all.find(({ start, end }) => start < to && to <= end);
      if (segment === undefined) {
        const next = segments.all.find(({ start }) => start === to);
        if (next && to < end && (await segments.beginsWithLine(next)))
          yield { offset: to, timeMs: following, isPartial };
        yield { offset: 0, timeMs: following, isGap: true };
        return;
      }
      const isRead = this.chunk.from < to && to <= this.chunk.from + this.chunk.data.length;
      if (!isRead) this.chunk = noChunk;
      const rest = await this.bytes(segment, isRead ? this.chunk.from : Math.max(segment.start, to - maxReadBytes), to);
      const data = rest && lastLinesOf(rest);
      const from = to - (data?.length ?? 0);
      const offsets = data ? [from, ...lineStartsIn(data, from)] : [];
      const times = data && (await segments.timesAt(segment, offsets));
      if (data === undefined || times === undefined) {
        if (++misses > maxRotations) throw rotatedTooFast(this.stream);
        await this.refresh();
        continue;
      }
      const endsWithNewline = data.at(-1) === newline;
      isPartial ??= !endsWithNewline;
      const starts = offsets.map((offset, index) => ({ offset, timeMs: times[index] })).slice(from === 0 ? 0 : 1);
      if (endsWithNewline && to < end) starts.push({ offset: to, timeMs: following });
      for (const start of starts.reverse()) {
        yield { ...start, isPartial };
        isPartial = false;
      }
      [to, following] = [from, times[0]];
    }
  }

  private async skipTo(segment: Segment): Promise<void> {
    const { stream, segments } = this;
    this.skipsUntil = (await segments.beginsWithLine(segment)) ? 0 : segment.start + maxLineBytes;
    const offset = this.partial?.offset ?? this.position;
    const what = segments.isExact ? `${formatBytes(segment.start - offset)} of ${stream} are` : `some ${stream} may be`;
    this.pending = [{ offset, entry: { notice: `${what} missing here, because the log was rotated` } }];
    // If nothing is missing after all, dropping the beginning of a line would lose it.
    if (this.partial && !segments.isExact) this.pending.push(this.lineOf(this.partial, this.partial.data));
    this.partial = undefined;
    this.position = segment.start;
  }

  /** @returns false if the file was rotated away */
  private async readChunk(segment: Segment): Promise<boolean> {
    const { segments, position } = this;
    const rest = await this.bytes(segment, position, segment.end);
    const data = rest && firstLinesOf(rest);
    const offsets = data ? [position, ...lineStartsIn(data, position)] : [];
    const times = data && (await segments.timesAt(segment, offsets));
    if (data === undefined || times === undefined) return false;
    for (const [index, offset] of offsets.entries()) {
      const piece = data.subarray(offset - position, (offsets[index + 1] ?? Infinity) - position);
      const isComplete = piece.at(-1) === newline;
      if (offset < this.skipsUntil) this.skipsUntil = isComplete ? 0 : this.skipsUntil;
      else this.append({ offset, timeMs: times[index] }, isComplete ? piece.subarray(0, -1) : piece, isComplete);
    }
    this.pending.reverse();
    this.position += data.length;
    return true;
  }

  /** The bytes from an offset, as far as one chunk has them. Undefined if the file was rotated away. */
  private async bytes(segment: Segment, from: number, to: number): Promise<Buffer | undefined> {
    if (from < this.chunk.from || from >= this.chunk.from + this.chunk.data.length) {
      const data = await this.segments.read(segment, from, to);
      if (data === undefined) return undefined;
      this.chunk = { from, data };
    }
    return this.chunk.data.subarray(from - this.chunk.from, to - this.chunk.from);
  }

  private append(pieceStart: LineStart, piece: Buffer, isComplete: boolean): void {
    let start: LineStart = this.partial ?? pieceStart;
    let data = this.partial ? Buffer.concat([this.partial.data, piece]) : piece;
    if (data.length > maxLineBytes) {
      let cut = maxLineBytes;
      // UTF-8 continuation bytes begin with the bits 10.
      while (cut > maxLineBytes - 3 && (data[cut] ?? 0) >> 6 === 2) cut--;
      this.pending.push(this.lineOf(start, data.subarray(0, cut)));
      [start, data] = [{ offset: start.offset + cut, timeMs: start.timeMs }, data.subarray(cut)];
    }
    this.partial = isComplete ? undefined : { ...start, data };
    if (isComplete) this.pending.push(this.lineOf(start, data));
  }

  private lineOf({ offset, timeMs }: LineStart, data: Buffer): { offset: number; entry: Line } {
    return { offset, entry: { stream: this.stream, text: data.toString(), timeMs } };
  }
}

/** The offsets that follow a newline, except at the chunk's end. */
function lineStartsIn(data: Buffer, from: number): number[] {
  const starts: number[] = [];
  for (let at = data.indexOf(newline); at >= 0 && at < data.length - 1; at = data.indexOf(newline, at + 1)) {
    starts.push(from + at + 1);
  }
  return starts;
}

function firstLinesOf(data: Buffer): Buffer {
  let end = 0;
  for (let lines = 0; lines < maxParsedLines; lines++) end = data.indexOf(newline, end) + 1 || data.length;
  return data.subarray(0, end);
}

/** Begins with the newline before them, unless they are all of `data`. */
function lastLinesOf(data: Buffer): Buffer {
  let start = data.length;
  for (let lines = 0; lines < maxParsedLines && start > 0; lines++) start = data.lastIndexOf(newline, start - 1);
  return data.subarray(Math.max(0, start));
}
