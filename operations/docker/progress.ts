import { createInterface } from "node:readline";
import type { Readable } from "node:stream";

/** One line of the engine's progress stream for a build, pull or push. */
interface Message {
  error?: string;
}

/**
 * Reads a JSON-lines progress stream to its end.
 * @throws Error for an error message in the stream; the HTTP status only shows that the operation started
 */
export async function followProgress<T extends Message>(
  stream: NodeJS.ReadableStream,
  onMessage?: (message: T) => void,
): Promise<void> {
  for await (const line of createInterface({ input: stream as Readable, crlfDelay: Number.POSITIVE_INFINITY })) {
    if (line.trim() === "") continue;
    const message = JSON.parse(line) as T;
    if (message.error !== undefined) throw new Error(message.error);
    onMessage?.(message);
  }
}
