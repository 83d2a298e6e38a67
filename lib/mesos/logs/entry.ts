/** The two files that a task's output goes to. */
export const streams = ["stdout", "stderr"] as const;

export type Stream = (typeof streams)[number];

/** A line of a task's output, without its newline. */
export interface Line {
  stream: Stream;
  text: string;
  /** When it was written, with a fraction of microseconds. Executors of earlier releases did not record it. */
  timeMs?: number;
}

/** Something that the reader of a log must know, such as a gap. */
export interface Notice {
  notice: string;
}

/** `source` is the short name of the task. */
export type LogEntry = (Line & { source: string }) | (Notice & { source?: string });

/** Receives a log in batches. Reading pauses until the returned promise resolves. */
export type LogOutput = (entries: LogEntry[]) => Promise<void> | void;

export interface LogResult {
  tasks: number;
  /** Whether a task's output could not be read to its end. A notice has said why. */
  hasFailed: boolean;
}

/** An event of the console's log routes. The last one is a result or an error, unless the stream is interrupted. */
export type LogMessage = LogEntry[] | { result: LogResult } | { error: string };

/** Which part of a log to read. */
export interface LogOptions {
  /** The number of past lines of each task. May be infinite. */
  lines: number;
  follow: boolean;
  /** Omits the lines before this time. */
  sinceMs?: number;
  /** Default: both. */
  stream?: Stream;
  /** The lines' times will be shown, so a task without them gets a notice. */
  timestamps?: boolean;
  /** Reads the last task that exited instead of the running ones, or a job's run before the last. */
  previous?: boolean;
  /** Reads only this container of a pod. */
  container?: string;
  /** Reads this run of a job. */
  run?: string;
  /** Continues an interrupted log: the time of the last line that arrived from each source. */
  resume?: Readonly<Record<string, number>>;
  /** The maximum number of tasks to read at a time. Default: all. */
  most?: number;
  /** Stops reading. */
  signal?: AbortSignal;
}

/** An entry as a line of text, with its newline. */
export function formatEntry(entry: LogEntry, timestamps = false): string {
  if ("notice" in entry) return `${entry.source === undefined ? "" : `${entry.source}: `}${entry.notice}\n`;
  const time = timestamps && entry.timeMs !== undefined ? `${new Date(entry.timeMs).toISOString()} ` : "";
  return `${entry.source} | ${time}${entry.text}\n`;
}

/** The query of the console's log routes. {@link optionsFromQuery} reads it. */
export function logQuery({ lines, follow, sinceMs, resume, ...rest }: LogOptions): URLSearchParams {
  const { stream, timestamps, previous, container, run } = rest;
  const values = { lines, follow, since: sinceMs, stream, timestamps, previous, container, run };
  const given = Object.entries({ ...values, resume: JSON.stringify(resume) }).filter(([, it]) => it !== undefined);
  return new URLSearchParams(
    given.map(([name, value]): [string, string] => [name, value === Infinity ? "all" : String(value)]),
  );
}

/** @throws Error that names the invalid parameter */
export function optionsFromQuery(query: URLSearchParams, defaults: Pick<LogOptions, "lines" | "follow">): LogOptions {
  const read = <T>(name: string, expected: string, parse: (text: string) => T | undefined): T | undefined => {
    const text = query.get(name);
    const value = text === null ? undefined : parse(text);
    if (text !== null && value === undefined) throw new Error(`${name} must be ${expected}`);
    return value;
  };
  const number = (text: string): number | undefined => (/^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined);
  return {
    lines: read("lines", "a number or all", (text) => (text === "all" ? Infinity : number(text))) ?? defaults.lines,
    follow: query.has("follow") ? query.get("follow") !== "false" : defaults.follow,
    sinceMs: read("since", "a time in milliseconds", number),
    stream: read("stream", "stdout or stderr", (text) => streams.find((stream) => stream === text)),
    timestamps: query.get("timestamps") === "true",
    previous: query.get("previous") === "true",
    container: query.get("container") ?? undefined,
    run: query.get("run") ?? undefined,
    resume: read("resume", "a JSON object of times", parseTimes),
  };
}

function parseTimes(text: string): Record<string, number> | undefined {
  try {
    const times = JSON.parse(text) as Record<string, number>;
    return Object.values(times).every(Number.isFinite) ? times : undefined;
  } catch {
    return undefined;
  }
}
