import { type ChildProcess, spawn } from "node:child_process";
import { root } from "../../../cli/host/paths";
import { pulumiEnv, toolPath } from "../../../cli/pulumi/pulumi-env";
import { stack } from "./environment";

export interface CommandResult {
  code: number | null;
  stdout: string;
  /** Standard output and error, interleaved. */
  output: string;
  seconds: number;
}

export interface RunOptions {
  /** Kills the command and its children, and fails the test. Default 240. */
  timeoutSeconds?: number;
  env?: Record<string, string>;
  input?: string;
  /** Also prints the output, as the progress of a command that takes many minutes. */
  echo?: boolean;
}

/** Runs a command in the checkout with the toolchain on PATH. Rejects only on timeout. */
export function run(command: string, args: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
  return new RunningCommand(command, args, options).ended;
}

/** `npm run <command> -- <words>`, without npm's own output. */
export function npm(command: string, words: readonly string[] = [], options: RunOptions = {}): Promise<CommandResult> {
  return run("npm", ["run", "--silent", command, "--", ...words], options);
}

/** Runs the Pulumi CLI on the checkout's stacks. */
export function pulumi(args: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
  return run("pulumi", ["--non-interactive", ...args], options);
}

/** Throws with the end of the output unless the command exits with 0. */
export async function succeeded(running: Promise<CommandResult>): Promise<CommandResult> {
  const result = await running;
  if (result.code !== 0) throw new Error(`exited with code ${result.code}:\n${result.output.slice(-6000)}`);
  return result;
}

/** A command running in its own process group. */
export class RunningCommand {
  readonly ended: Promise<CommandResult>;
  private readonly child: ChildProcess;

  constructor(command: string, args: readonly string[], options: RunOptions = {}) {
    const { timeoutSeconds = 240, env, input, echo } = options;
    const started = Date.now();
    const child = spawn(command, args, {
      cwd: root,
      env: { ...process.env, ...pulumiEnv(), PATH: toolPath(), DROVER_ENV: stack, ...env },
      stdio: ["pipe", "pipe", "pipe"],
      detached: true,
    });
    this.child = child;
    const words = [command, ...args].join(" ");
    let stdout = "";
    let output = "";
    const collect = (text: string) => {
      output += text;
      if (echo) process.stderr.write(text);
    };
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
      collect(text);
    });
    child.stderr.setEncoding("utf8").on("data", collect);
    child.stdin.on("error", () => {});
    child.stdin.end(input);
    this.ended = new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.kill();
        reject(new Error(`\`${words}\` timed out after ${timeoutSeconds} s:\n${output.slice(-6000)}`));
      }, timeoutSeconds * 1000);
      child.on("error", reject);
      // Not "close": processes that outlive the command may keep its pipes open.
      child.on("exit", (code) => {
        clearTimeout(timer);
        setImmediate(() => resolve({ code, stdout, output, seconds: (Date.now() - started) / 1000 }));
      });
    });
  }

  /** Sends SIGKILL to the process group, so that nothing can clean up. */
  kill(): void {
    if (this.child.pid !== undefined) process.kill(-this.child.pid, "SIGKILL");
  }
}
