import { pipeline, type Readable, Transform } from "node:stream";
import { say } from "../terminal/progress";

const intervalMs = 10_000;

/** Passes a stream on, and reports at intervals how much of it has been read. */
export function withCopyProgress(source: Readable, label: string): Readable {
  let bytes = 0;
  let reportedAt = Date.now();
  const counter = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      bytes += chunk.length;
      if (Date.now() - reportedAt >= intervalMs) {
        reportedAt = Date.now();
        say(`${label}: ${Math.round(bytes / 1024 ** 2)} MB read`);
      }
      done(null, chunk);
    },
  });
  // The pipeline destroys the returned stream with any error.
  return pipeline(source, counter, () => {});
}
