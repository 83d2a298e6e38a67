import type { Stream } from "../logs/entry";
import { maxReadBytes, type Sandbox } from "../sandbox";

interface File {
  data: Buffer;
}

interface ModelOptions {
  /** The size at which a file is rotated. */
  maxBytes?: number;
  /** False for an executor of an earlier release. */
  hasIndex?: boolean;
  /** Runs before each system call of the agent. */
  beforeAccess?: () => void;
}

/** A sandbox in memory, written as executors/sandbox-log.cpp does. Each `yield` is a point where a reader can look. */
export class ModelSandbox implements Sandbox {
  readonly files = new Map<string, File>();
  /** The time of the next write. */
  nowMs = Date.parse("2030-01-01T00:00:00Z");
  private readonly state = {
    stdout: { start: 0, atLineStart: true, links: [] as string[] },
    stderr: { start: 0, atLineStart: true, links: [] as string[] },
  };

  constructor(private readonly options: ModelOptions = {}) {
    for (const stream of ["stdout", "stderr"] as const) {
      this.files.set(stream, { data: Buffer.alloc(0) });
      Array.from(this.link(stream));
      this.mark(stream, 0);
    }
  }

  write(stream: Stream, text: string | Buffer): void {
    Array.from(this.writeInSteps(stream, Buffer.from(text)));
  }

  wouldRotate(stream: Stream, bytes: number): boolean {
    const size = this.current(stream).data.length;
    return size > 0 && size + bytes > (this.options.maxBytes ?? Infinity);
  }

  *writeInSteps(stream: Stream, data: Buffer): Generator<void> {
    const state = this.state[stream];
    if (this.wouldRotate(stream, data.length)) {
      state.start += this.current(stream).data.length;
      this.files.set(`${stream}.1`, this.current(stream));
      this.files.set(stream, { data: Buffer.alloc(0) });
      yield* this.link(stream);
    }
    const file = this.current(stream);
    const lineStart = state.atLineStart ? 0 : data.indexOf("\n") + 1 || data.length;
    if (lineStart < data.length) this.mark(stream, file.data.length + lineStart);
    if (state.links.length > 0) yield;
    file.data = Buffer.concat([file.data, data]);
    state.atLineStart = data.at(-1) === 10;
    yield;
  }

  async read(name: string, offset: number, length: number): ReturnType<Sandbox["read"]> {
    this.options.beforeAccess?.();
    const data = this.files.get(name)?.data;
    return data && { data: data.subarray(offset, offset + Math.min(length, maxReadBytes)), size: data.length };
  }

  /** Like the agent, it reads the names first and then each size. */
  async list(directory: string): ReturnType<Sandbox["list"]> {
    this.options.beforeAccess?.();
    const paths = [...this.files.keys()].filter((path) => path.startsWith(`${directory}/`));
    if (paths.length === 0) return undefined;
    return paths.flatMap((path) => {
      this.options.beforeAccess?.();
      const size = this.files.get(path)?.data.length;
      return size === undefined ? [] : { name: path.slice(directory.length + 1), size };
    });
  }

  private current(stream: Stream): File {
    return this.files.get(stream) as File;
  }

  private *link(stream: Stream): Generator<void> {
    if (this.options.hasIndex === false) return;
    const { start, links } = this.state[stream];
    const oldest = links.length === 2 ? links.shift() : undefined;
    for (const path of oldest ? [oldest, `${oldest}.times`] : []) yield void this.files.delete(path);
    const path = `.drover-log/${stream}.${start}`;
    links.push(path);
    yield void this.files.set(`${path}.times`, { data: Buffer.alloc(0) });
    yield void this.files.set(path, this.current(stream));
  }

  private mark(stream: Stream, offset: number): void {
    const times = this.files.get(`${this.state[stream].links.at(-1)}.times`);
    const record = Buffer.alloc(16);
    record.writeBigUInt64LE(BigInt(offset));
    record.writeBigUInt64LE(BigInt(this.nowMs++) * 1000n, 8);
    if (times) times.data = Buffer.concat([times.data, record]);
  }
}
