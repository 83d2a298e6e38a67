import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { waitFor } from "@drover/lib/test/wait";

/** A test program for a third-party library. It prints one line per event. */
export class ClientProcess {
  readonly lines: string[] = [];

  private constructor(private readonly child: ChildProcess) {}

  static start(command: string, args: readonly string[]): ClientProcess {
    const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe"], detached: true });
    const client = new ClientProcess(child);
    let rest = "";
    const append = (chunk: Buffer) => {
      const parts = (rest + chunk.toString()).split("\n");
      rest = parts.pop() ?? "";
      client.lines.push(...parts);
    };
    child.stdout.on("data", append);
    child.stderr.on("data", append);
    return client;
  }

  /** Waits until `count` lines match. @throws Error with the client's recent output */
  async waitForLines(pattern: RegExp, count: number, timeoutMs: number): Promise<string[]> {
    const matching = () => this.lines.filter((line) => pattern.test(line));
    try {
      await waitFor(`${count} lines matching ${pattern}`, () => matching().length >= count, timeoutMs);
    } catch (error) {
      throw new Error(`${(error as Error).message}; the client printed:\n${this.lines.slice(-40).join("\n")}`);
    }
    return matching();
  }

  async stop(): Promise<void> {
    const { child } = this;
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) {
      const exited = once(child, "exit");
      // Signal the process group, since the child may be a supervisor. Docker forwards the signal to its container.
      process.kill(-child.pid, "SIGTERM");
      await exited;
    }
  }
}
