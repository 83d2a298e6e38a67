import { join } from "node:path";
import type { Command } from "commander";
import { examples, exitsWith } from "../command-line";
import { requireCheckout, root } from "../host/paths";
import { runInTerminal } from "../terminal/run";

export function addBench(drover: Command): void {
  drover
    .command("bench")
    .description("Run benchmarks, and fail when a target is missed. See docs/benchmarks.md.")
    .argument("<names...>", "benchmarks to run; an unknown name lists them")
    .addHelpText("after", examples("bench first-light"))
    .action(exitsWith(bench));
}

/** Runs bench/main.ts in a child process, because the benchmarks are not compiled into the command. */
function bench(names: readonly string[]): Promise<number> {
  requireCheckout("bench");
  return runInTerminal(process.execPath, ["--require", "tsx/cjs", join(root, "bench", "main.ts"), ...names]);
}
