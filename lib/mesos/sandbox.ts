import { type Dial, tunnelRequest } from "../http/tunnel";
import { mesosAgentPort } from "../ports";

const timeoutMs = 10_000;

/** The most that an agent returns for one read. */
const partBytes = 64 * 1024;

/** The two files that a task's output goes to. */
export const outputFiles = ["stdout", "stderr"] as const;

/** A task and the address of its agent, which keeps the sandbox for days after the task ends. */
export interface TaskLocation {
  taskId: string;
  host: string;
}

/** Reads the output of a framework's tasks through the agent API. */
export class Sandboxes {
  constructor(
    private readonly dial: Dial,
    private readonly frameworkId: string,
  ) {}

  /**
   * Reads part of a file, and the file's total size.
   * @throws Error if the agent does not respond or the file does not exist
   */
  private async part(
    { taskId, host }: TaskLocation,
    file: string,
    offset: number,
    length: number,
  ): Promise<{ data: Buffer; size: number }> {
    const path = `/frameworks/${this.frameworkId}/executors/${taskId}/runs/latest/${file}`;
    const body = JSON.stringify({ type: "READ_FILE", read_file: { path, offset, length } });
    const request = { method: "POST", path: "/api/v1", body, timeoutMs };
    const response = await tunnelRequest(this.dial, host, mesosAgentPort, request);
    if (response.status === 404) throw new Error(`the agent at ${host} has no ${file} of ${taskId}`);
    if (response.status !== 200) throw new Error(`the agent at ${host} returned ${response.status}: ${response.body}`);
    const { read_file } = JSON.parse(response.body) as { read_file: { data?: string; size?: number } };
    return { data: Buffer.from(read_file.data ?? "", "base64"), size: read_file.size ?? 0 };
  }

  /** Reads a file from an offset to its end. Restarts at 0 if the file was truncated or rotated. */
  async from(location: TaskLocation, file: string, offset: number): Promise<{ data: Buffer; offset: number }> {
    const parts: Buffer[] = [];
    let at = offset;
    for (;;) {
      const { data, size } = await this.part(location, file, at, partBytes);
      if (size < at) at = 0;
      else if (data.length === 0) return { data: Buffer.concat(parts), offset: at };
      else {
        parts.push(data);
        at += data.length;
      }
    }
  }

  /** The last lines of a file, within its last 64 KiB, and the offset of its end. */
  async end(location: TaskLocation, file: string, lines: number): Promise<{ data: Buffer; offset: number }> {
    const { size } = await this.part(location, file, 0, 1);
    const from = Math.max(0, size - partBytes);
    const { data } = await this.part(location, file, from, partBytes);
    return { data: lastLines(data, lines), offset: from + data.length };
  }
}

/** The last lines of a buffer, with their bytes unchanged. An unterminated line counts. */
export function lastLines(text: Buffer, lines: number): Buffer {
  const all = text.toString("latin1").split(/(?<=\n)/);
  return Buffer.from(all.slice(Math.max(0, all.length - lines)).join(""), "latin1");
}
