import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { Duplex } from "node:stream";
import type { Address } from "./address";

/** The ssh connection failed or was interrupted. */
export class SshError extends Error {
  constructor(
    message: string,
    readonly exitCode: number | null,
    readonly stderr: string,
  ) {
    super(message);
  }
}

/** Prefers the key exchange of Drover's other SSH connections. The default of OpenSSH 9 costs 0.1 s of CPU time each. */
export const quickKeyExchange = ["-o", "KexAlgorithms=^curve25519-sha256"];

/**
 * ssh uses the first value of each option, so the caller's options come first and override the defaults. The defaults
 * disable prompts, time out after `connectSeconds`, and detect a dead machine within 15 s.
 */
export function sshArguments(
  address: Address & { kind: "ssh" },
  sshOpts: readonly string[],
  connectSeconds: number,
): string[] {
  return [
    ...sshOpts,
    ...["-o", "BatchMode=yes", "-o", `ConnectTimeout=${connectSeconds}`],
    ...quickKeyExchange,
    ...["-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=3", "-T"],
    ...(address.user === "" ? [] : ["-l", address.user]),
    ...(address.port === "" ? [] : ["-p", address.port]),
    "--",
    address.host,
    ...["docker", "system", "dial-stdio"],
  ];
}

/** How many trailing characters of ssh's stderr are kept for error messages. */
const STDERR_LIMIT = 2000;

/**
 * A byte stream to a remote Docker engine, over the stdin and stdout of `ssh … docker system dial-stdio`.
 * It implements the socket methods that Node's http agent calls.
 */
export class SshConnection extends Duplex {
  private readonly child: ChildProcessWithoutNullStreams;
  private stderr = "";
  private idleTimer: NodeJS.Timeout | undefined;
  /** Read by Node's http agent. */
  timeout = 0;

  constructor(args: readonly string[]) {
    super({ allowHalfOpen: true });
    this.child = spawn("ssh", args, { stdio: "pipe" });
    this.child.stdout.on("data", (chunk: Buffer) => {
      this.restartIdleTimer();
      if (!this.push(chunk)) this.child.stdout.pause();
    });
    this.child.stderr.on("data", (chunk: Buffer) => {
      this.stderr = (this.stderr + chunk.toString()).slice(-STDERR_LIMIT);
    });
    // Ignore EPIPE: the close event follows at once and has the real cause.
    this.child.stdin.on("error", () => {});
    this.child.on("error", (error) => this.destroy(new SshError(`cannot start ssh: ${error.message}`, null, "")));
    this.child.on("close", (code) => this.onExit(code));
  }

  private onExit(code: number | null): void {
    const stderr = this.stderr.trim();
    this.destroy(new SshError(stderr === "" ? `ssh exited with code ${code}` : stderr, code, stderr));
  }

  override _read(): void {
    this.child.stdout.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    this.restartIdleTimer();
    this.child.stdin.write(chunk, () => done());
  }

  override _final(done: (error?: Error | null) => void): void {
    this.child.stdin.end(() => done());
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    clearTimeout(this.idleTimer);
    this.child.kill();
    done(error);
  }

  setKeepAlive(): this {
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  /** An idle connection of the pool must not keep the plugin's process alive. */
  unref(): this {
    this.child.unref();
    return this;
  }

  ref(): this {
    this.child.ref();
    return this;
  }

  /** Emits `timeout` after `ms` without traffic; 0 disables it. */
  setTimeout(ms: number, listener?: () => void): this {
    this.timeout = ms;
    if (listener !== undefined) this.once("timeout", listener);
    this.restartIdleTimer();
    return this;
  }

  private restartIdleTimer(): void {
    clearTimeout(this.idleTimer);
    if (this.timeout > 0) this.idleTimer = setTimeout(() => this.emit("timeout"), this.timeout).unref();
  }
}
