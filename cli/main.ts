import { CommanderError } from "commander";
import { exitCodes } from "./command-line";
import { program } from "./program";

/** Runs `drover` with these arguments. A problem that the user can solve is told in one message, without a trace. */
export async function main(args: readonly string[]): Promise<void> {
  try {
    await program(args).parseAsync([...args], { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) {
      // It has told what is wrong, or shown the help that was asked for.
      process.exitCode = error.exitCode === 0 ? 0 : exitCodes.refused;
      return;
    }
    process.stderr.write(`\n${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = exitCodes.failed;
  }
}
