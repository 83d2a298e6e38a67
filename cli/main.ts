import { CommanderError } from "commander";
import { exitCodes } from "./command-line";
import { program } from "./program";
import { reportWaits, stopReportingWaits } from "./terminal/progress";

/** Runs `drover` with these arguments. Errors are printed as one message, without a stack trace. */
export async function main(args: readonly string[]): Promise<void> {
  reportWaits();
  try {
    await program(args).parseAsync([...args], { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) {
      // Commander has already printed the error or the help.
      process.exitCode = error.exitCode === 0 ? 0 : exitCodes.refused;
      return;
    }
    process.stderr.write(`\n${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = exitCodes.failed;
  } finally {
    stopReportingWaits();
  }
}
