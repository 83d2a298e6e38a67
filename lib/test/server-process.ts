import { type ChildProcess, spawn } from "node:child_process";
import { waitFor } from "./wait";

/** A server on 127.0.0.1 in its own process, as in production. It is killed when the tests exit. */
export class ServerProcess {
  output = "";
  private readonly child: ChildProcess;

  /**
   * @param name names the server in errors
   * @param args the command-line arguments
   * @param program the executable. Default: node.
   */
  constructor(
    private readonly name: string,
    readonly port: number,
    args: readonly string[],
    environment: Record<string, string>,
    program = process.execPath,
  ) {
    this.child = spawn(program, [...args], { env: { PATH: process.env.PATH, ...environment } });
    const collect = (chunk: Buffer) => {
      this.output += chunk.toString("utf8");
    };
    this.child.stdout?.on("data", collect);
    this.child.stderr?.on("data", collect);
    const killNow = () => this.child.kill("SIGKILL");
    process.once("exit", killNow);
    this.child.once("exit", () => process.removeListener("exit", killNow));
  }

  /** Calls back once the process has exited and all its output is collected. */
  onClose(then: () => void): void {
    this.child.once("close", then);
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  get hasEnded(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }

  get exitCode(): number | null {
    return this.child.exitCode;
  }

  /** Sends a signal and waits for the exit. */
  async end(signal: NodeJS.Signals): Promise<void> {
    this.child.kill(signal);
    await this.ended();
  }

  async ended(timeoutMs = 30_000): Promise<void> {
    await waitFor(`${this.name} on port ${this.port} to exit`, () => this.hasEnded, timeoutMs);
  }

  /** Suspends the process to simulate a hung machine. */
  freeze(): void {
    this.child.kill("SIGSTOP");
  }

  thaw(): void {
    this.child.kill("SIGCONT");
  }
}
