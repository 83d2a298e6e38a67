import { execFile } from "node:child_process";

/** A failed command. The message includes its output. */
export class CommandError extends Error {
  constructor(
    command: string,
    /** Undefined when the command was killed or timed out. */
    readonly code: number | undefined,
    readonly output: string,
  ) {
    super(`${command}: ${code === undefined ? "killed or timed out" : `exit code ${code}`}: ${output.trim()}`);
    this.name = "CommandError";
  }
}

export interface CommandOptions {
  /** Default 30 s. */
  timeoutMs?: number;
  /** Exit codes that count as success. Default: 0. */
  codes?: readonly number[];
  /** Kills the command with SIGKILL. */
  signal?: AbortSignal;
}

export interface CommandResult {
  code: number;
  stdout: string;
  /** Standard output and error together. */
  output: string;
}

/** A program that prints more is killed, and fsck prints a line for every repair. */
const maxOutputBytes = 32 * 1024 ** 2;

/** Runs a program without a shell. @throws CommandError when its exit code is not among `codes` */
export function command(
  program: string,
  args: readonly string[],
  { timeoutMs = 30_000, codes = [0], signal }: CommandOptions = {},
): Promise<CommandResult> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, LC_ALL: "C" };
    const options = { timeout: timeoutMs, killSignal: "SIGKILL" as const, signal, env, maxBuffer: maxOutputBytes };
    execFile(program, [...args], options, (error, stdout, stderr) => {
      const output = stdout + stderr;
      const code = error === null ? 0 : typeof error.code === "number" ? error.code : undefined;
      if (code !== undefined && codes.includes(code)) resolve({ code, stdout, output });
      else reject(new CommandError([program, ...args].join(" "), code, output || (error?.message ?? "")));
    });
  });
}
