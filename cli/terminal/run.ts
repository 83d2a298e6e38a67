import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { announceArgs } from "@drover/lib/pulumi/command";
import { root } from "../host/paths";
import { pulumiEnv, toolPath } from "../pulumi/pulumi-env";
import { runVariable, stopDescendantsIfKilled } from "../pulumi/watchdog";

/**
 * Runs a command in this terminal and returns its exit code. The command handles Ctrl-C itself.
 * @param output a file descriptor that receives its output instead of the terminal
 */
export function runInTerminal(
  command: string,
  args: readonly string[],
  env: Record<string, string> = {},
  output: number | "inherit" = "inherit",
  onSpawn?: (child: ChildProcess) => void,
): Promise<number> {
  const ignore = () => {};
  process.on("SIGINT", ignore);
  return new Promise<number>((resolve, reject) => {
    const child = spawn(command, args, {
      cwd: root,
      env: { ...process.env, ...env },
      stdio: ["inherit", output, output],
    });
    onSpawn?.(child);
    child.on("error", reject);
    child.on("close", (code) => resolve(code ?? 1));
  }).finally(() => process.off("SIGINT", ignore));
}

/** Runs the Pulumi CLI with this process's terminal, or with its output in a file. */
export function runPulumi(args: readonly string[], output?: number): Promise<number> {
  const run = randomUUID();
  const env = { ...pulumiEnv(), ...announceArgs(args), PATH: toolPath(), [runVariable]: run };
  return runInTerminal("pulumi", args, env, output, (child) => stopDescendantsIfKilled(child, run));
}
