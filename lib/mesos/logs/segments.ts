import { maxReadBytes, type Sandbox } from "../sandbox";
import type { Stream } from "./entry";

/** One file of a stream. A stream has at most two: the current one, and the one that was rotated last. */
export interface Segment {
  /** The offset of its first byte in the stream. */
  start: number;
  end: number;
  file: string;
}

/** The files of one stream, with offsets that stay valid across rotations. */
export interface Segments {
  /** Oldest first. */
  readonly all: readonly Segment[];
  /** Whether the distance between two segments is the exact size of what is missing. */
  readonly isExact: boolean;
  /** Up to 64 KiB. Undefined if the file has been rotated since it was listed. */
  read(segment: Segment, from: number, to: number): Promise<Buffer | undefined>;
  /** The times of the lines that begin at these ascending offsets. Undefined if the file has been deleted. */
  timesAt(segment: Segment, offsets: readonly number[]): Promise<(number | undefined)[] | undefined>;
  /** Whether the segment is not known to begin in the middle of a line. */
  beginsWithLine(segment: Segment): Promise<boolean>;
}

/** Written by the executors; services/mesos/executors/log-index.hpp describes the format. */
export const indexDirectory = ".drover-log";

const recordBytes = 16;
const pageRecords = 1024;

/** Consecutive records of a `.times` file. Pages overlap by one record, so a page shows which offsets it covers. */
interface Page {
  file: string;
  number: number;
  pages: number;
  offsets: number[];
  timesMs: number[];
}

/** A stream whose executor keeps an index, in which every file has a name that never changes. */
export class IndexedSegments implements Segments {
  readonly isExact = true;
  all: Segment[] = [];
  private page: Page | undefined;
  private isPageStale = false;

  constructor(
    private readonly sandbox: Sandbox,
    private readonly stream: Stream,
  ) {}

  /** @param listing the contents of {@link indexDirectory} */
  update(listing: readonly { name: string; size: number }[]): void {
    const all = listing.flatMap(({ name, size }) => {
      const [, stream, start] = /^(\w+)\.(\d{1,15})$/.exec(name) ?? [];
      if (stream !== this.stream) return [];
      return [{ start: Number(start), end: Number(start) + size, file: `${indexDirectory}/${name}` }];
    });
    // Another process may have appended to a file after its rotation.
    this.all = all
      .sort((a, b) => a.start - b.start)
      .map((segment, index) => ({ ...segment, end: Math.min(segment.end, all[index + 1]?.start ?? Infinity) }));
    this.isPageStale = true;
  }

  read(segment: Segment, from: number, to: number): Promise<Buffer | undefined> {
    return readPart(this.sandbox, segment, from, to);
  }

  async timesAt({ start, file }: Segment, offsets: readonly number[]): Promise<(number | undefined)[] | undefined> {
    const times: (number | undefined)[] = [];
    let page: Page | undefined;
    let record = 0;
    for (const offset of offsets.map((each) => each - start)) {
      if (page === undefined || sideOf(page, offset) !== 0) [page, record] = [await this.find(file, offset), 0];
      if (page === undefined) return undefined;
      while ((page.offsets[record + 1] ?? Infinity) <= offset) record++;
      times.push(page.timesMs[record]);
    }
    return times;
  }

  async beginsWithLine({ file }: Segment): Promise<boolean> {
    return (await this.load(file, 0))?.offsets[0] === 0;
  }

  /** A binary search. It first tries the last page and its neighbour, because logs are read in sequence. */
  private async find(file: string, offset: number): Promise<Page | undefined> {
    let number = this.page?.file === file ? this.page.number : 0;
    let [low, high] = [0, Infinity];
    for (let isFirst = true; ; isFirst = false) {
      const page = await this.load(file, number);
      const side = page ? sideOf(page, offset) : 0;
      if (page === undefined || side === 0) return page;
      [low, high] = side > 0 ? [number + 1, Math.min(high, page.pages - 1)] : [low, number - 1];
      // Only a damaged file has offsets that are not in order.
      if (low > high) return page;
      number = isFirst ? number + side : Math.floor((low + high) / 2);
    }
  }

  private async load(file: string, number: number): Promise<Page | undefined> {
    if (!this.isPageStale && this.page?.file === file && this.page.number === number) return this.page;
    const pageBytes = pageRecords * recordBytes;
    const part = await this.sandbox.read(`${file}.times`, number * pageBytes, pageBytes + recordBytes);
    if (part === undefined) return undefined;
    const page: Page = { file, number, pages: Math.ceil(part.size / pageBytes), offsets: [], timesMs: [] };
    for (let at = 0; at + recordBytes <= part.data.length; at += recordBytes) {
      page.offsets.push(Number(part.data.readBigUInt64LE(at)));
      // The task can write to this file, and not every number is a valid date.
      page.timesMs.push(Math.min(Number(part.data.readBigUInt64LE(at + 8)), Number.MAX_SAFE_INTEGER) / 1000);
    }
    [this.page, this.isPageStale] = [page, false];
    return page;
  }
}

/** -1 if the offset's record is in an earlier page, 1 if it is in a later one. */
function sideOf({ number, offsets }: Page, offset: number): number {
  if (number > 0 && offset < (offsets[0] ?? Infinity)) return -1;
  return offset >= (offsets[pageRecords] ?? Infinity) ? 1 : 0;
}

/** The size of a file and its first bytes, by which it is recognized after a rotation. */
interface Sample {
  data: Buffer;
  size: number;
}

const sampleBytes = 1024;
const noFile: Sample = { data: Buffer.alloc(0), size: 0 };

/** How often to try again when a rotation interrupts reading. */
export const maxRotations = 20;

export function rotatedTooFast(stream: Stream): Error {
  const variable = `CONTAINER_LOGGER_MAX_${stream.toUpperCase()}_SIZE`;
  return new Error(`its ${stream} is rotated faster than it can be read. Raise ${variable} in its environment`);
}

/**
 * A stream without an index, from an executor of an earlier release or from a task that has not started. Its files are
 * `stdout` and `stdout.1`, and only their contents show that they were rotated. A rotation goes unnoticed if the files'
 * sizes and first bytes repeat.
 */
export class PlainSegments implements Segments {
  readonly isExact = false;
  all: Segment[] = [];
  private known: { current: Sample; rotated: Sample | undefined } | undefined;

  /** @param start the offset of the current file, if an index has shown it */
  constructor(
    private readonly sandbox: Sandbox,
    private readonly stream: Stream,
    private start?: number,
  ) {}

  get hasRotated(): boolean {
    return this.known?.rotated !== undefined;
  }

  /** @returns whether the stream has a file */
  async update(): Promise<boolean> {
    for (let tries = 0; tries < maxRotations; tries++) {
      const rotated = await this.sample(`${this.stream}.1`);
      const current = await this.sample(this.stream);
      const isIdle = this.known && isSame(rotated, this.known.rotated) && isSame(current, this.known.current);
      if (isIdle) return true;
      // During a rotation, there is briefly no current file.
      if (current === undefined && rotated !== undefined && tries === 0) continue;
      if (!isSame(rotated, await this.sample(`${this.stream}.1`))) continue;
      if (current !== undefined || rotated !== undefined) this.advance(current ?? noFile, rotated);
      return current !== undefined || rotated !== undefined;
    }
    throw rotatedTooFast(this.stream);
  }

  async read(segment: Segment, from: number, to: number): Promise<Buffer | undefined> {
    const data = await readPart(this.sandbox, segment, from, to);
    return isSame(await this.sample(`${this.stream}.1`), this.known?.rotated) ? data : undefined;
  }

  async timesAt(_: Segment, offsets: readonly number[]): Promise<undefined[]> {
    return offsets.map(() => undefined);
  }

  async beginsWithLine(): Promise<boolean> {
    return true;
  }

  /** Assigns offsets to the files. Where output may be missing, it leaves a distance of one byte. */
  private advance(current: Sample, rotated: Sample | undefined): void {
    const { known, stream } = this;
    let older = this.all.slice(0, -1);
    let start = this.start ?? 0;
    const addRotated = (size: number): void => {
      older = [{ start, end: start + size, file: `${stream}.1` }];
      start += size;
    };
    if (known === undefined) {
      if (rotated && this.start === undefined) {
        start = 1;
        addRotated(rotated.size);
      }
    } else if (!isSame(rotated, known.rotated) || !continues(current, known.current)) {
      const isNext = rotated !== undefined && known.current.size > 0 && continues(rotated, known.current);
      older = [];
      if (!isNext) start += known.current.size + 1;
      if (rotated && (isNext || !isSame(rotated, known.rotated))) addRotated(rotated.size);
    }
    this.start = start;
    this.known = { current, rotated };
    this.all = [...older, { start, end: start + current.size, file: stream }];
  }

  private sample(file: string): Promise<Sample | undefined> {
    return this.sandbox.read(file, 0, sampleBytes);
  }
}

function isSame(one: Sample | undefined, other: Sample | undefined): boolean {
  return one && other ? one.size === other.size && one.data.equals(other.data) : one === other;
}

/** Whether `later` can be the same file as `earlier`, with more output. */
function continues(later: Sample, earlier: Sample): boolean {
  return later.size >= earlier.size && later.data.subarray(0, earlier.data.length).equals(earlier.data);
}

async function readPart(sandbox: Sandbox, segment: Segment, from: number, to: number): Promise<Buffer | undefined> {
  const length = Math.min(to - from, maxReadBytes);
  const part = await sandbox.read(segment.file, from - segment.start, length);
  return part?.data.length === length ? part.data : undefined;
}
