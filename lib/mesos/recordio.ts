/**
 * RecordIO, the framing of Mesos streams: the record's length in bytes as ASCII decimal, one line feed, the record.
 */

/** Largest record that is accepted, the limit of the mesos-go client. */
export const MAX_RECORD_BYTES = 4 * 1024 * 1024;

const LINE_FEED = 0x0a;

export function encodeRecord(record: string): string {
  return `${Buffer.byteLength(record)}\n${record}`;
}

/** Splits a stream into records, regardless of chunk boundaries. */
export class RecordDecoder {
  private readonly chunks: Buffer[] = [];
  private bufferedBytes = 0;
  private recordBytes: number | undefined;

  /** @param maxBytes largest record that is accepted */
  constructor(private readonly maxBytes = MAX_RECORD_BYTES) {}

  /**
   * Adds a chunk and returns the records that it completes.
   * @throws Error when a length is not a decimal number or above the limit; the stream is then useless.
   */
  push(chunk: Buffer): string[] {
    this.chunks.push(chunk);
    this.bufferedBytes += chunk.length;
    const records: string[] = [];
    for (let record = this.next(); record !== undefined; record = this.next()) {
      records.push(record);
    }
    return records;
  }

  /** True between records. A stream that ends elsewhere was truncated. */
  get atBoundary(): boolean {
    return this.bufferedBytes === 0 && this.recordBytes === undefined;
  }

  private next(): string | undefined {
    this.recordBytes ??= this.takeLength();
    if (this.recordBytes === undefined || this.bufferedBytes < this.recordBytes) {
      return undefined;
    }
    const record = this.take(this.recordBytes).toString("utf8");
    this.recordBytes = undefined;
    return record;
  }

  private takeLength(): number | undefined {
    const head = this.join();
    const end = head.indexOf(LINE_FEED);
    const digits = head.subarray(0, end === -1 ? head.length : end).toString("latin1");
    if (!/^\d*$/.test(digits) || digits.length > String(this.maxBytes).length || (end !== -1 && digits === "")) {
      throw new Error(`RecordIO: '${digits.slice(0, 20)}' is not a record length`);
    }
    if (end === -1) {
      return undefined;
    }
    const length = Number(digits);
    if (length > this.maxBytes) {
      throw new Error(`RecordIO: a record of ${length} bytes is above the limit of ${this.maxBytes}`);
    }
    this.take(end + 1);
    return length;
  }

  private take(bytes: number): Buffer {
    const all = this.join();
    const rest = all.subarray(bytes);
    this.chunks.splice(0, this.chunks.length, ...(rest.length > 0 ? [rest] : []));
    this.bufferedBytes = rest.length;
    return all.subarray(0, bytes);
  }

  /** Concatenates the buffered chunks. Called only to read a length or a complete record, so copies are rare. */
  private join(): Buffer {
    if (this.chunks.length > 1) {
      this.chunks.splice(0, this.chunks.length, Buffer.concat(this.chunks));
    }
    return this.chunks[0] ?? Buffer.alloc(0);
  }
}
