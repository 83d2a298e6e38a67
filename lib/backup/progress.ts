import { pipeline, type Readable, Transform } from "node:stream";
import { formatBytes } from "./format-bytes";

const progressIntervalMs = 10_000;

/** Calls `work` with a function that takes the bytes copied so far, and reports them at intervals. */
export async function withProgress<T>(
  progress: (line: string) => void,
  what: string,
  work: (count: (bytes: number) => void) => Promise<T>,
): Promise<T> {
  let bytes = 0;
  const timer = setInterval(
    () => progress(`${what}: ${bytes > 0 ? formatBytes(bytes) : "preparing"}`),
    progressIntervalMs,
  );
  return work((total) => {
    bytes = total;
  }).finally(() => clearInterval(timer));
}

/** Passes a stream on, and calls `count` with its bytes so far. A failure of either stream destroys the other. */
export function counted(source: Readable, count: (bytes: number) => void): Readable {
  let bytes = 0;
  const counter = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      bytes += chunk.length;
      count(bytes);
      done(null, chunk);
    },
  });
  return pipeline(source, counter, () => {});
}
