import { join } from "node:path";
import type { Command } from "commander";
import { examples, exitsWith } from "../command-line";
import { requireCheckout, root } from "../host/paths";
import { runInTerminal } from "../terminal/run";

export function addBench(drover: Command): void {
  drover
    .command("bench")
    .description("Run benchmarks, and fail when a target is missed. See docs/benchmarks.md.")
    .argument("<names...>", "benchmarks to run, or `compare [<baseline> [<candidate>]]`; an unknown name lists them")
    .option("--rows <names>", "with compare: the rows to measure, separated by commas; an unknown name lists them")
    .option("--rounds <count>", "with compare: how often each commit is measured (default: 1)")
    .addHelpText(
      "after",
      examples("bench first-light", "bench compare", "bench compare HEAD~1 HEAD --rows cluster --rounds 3"),
    )
    .action(exitsWith(bench));
}

/** Runs bench/main.ts in a child process, because the benchmarks are not compiled into the command. */
function bench(
  names: readonly string[],
  options: { rows?: string; rounds?: string },
  command: Command,
): Promise<number> {
  requireCheckout("bench");
  const flags = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  if (flags.length > 0 && names[0] !== "compare") command.error("error: --rows and --rounds apply only to compare");
  return runInTerminal(process.execPath, ["--require", "tsx/cjs", join(root, "bench", "main.ts"), ...names, ...flags]);
}
