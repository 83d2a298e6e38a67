import type { Command } from "commander";
import { runningOutputs } from "../cluster/outputs";
import { environmentArgument, examples, exitCodes, exitsWith, timeoutOption } from "../command-line";
import { renderClosingBlock } from "../status/closing-block";
import { statusReport } from "../status/report";
import { renderFindings } from "../terminal/format";

export function addStatus(drover: Command): void {
  drover
    .command("status")
    .description(
      "Say whether a cluster is well, what isn't and since when, and how to reach it: 1 when something is wrong.",
    )
    .addArgument(environmentArgument())
    .option("--json", "for programs")
    .addOption(timeoutOption(2.5, "how long each machine and service may take to answer"))
    .addHelpText("after", examples("status", "status ci --json"))
    .action(exitsWith(status));
}

async function status(stack: string, { json, timeout }: { json?: boolean; timeout: number }): Promise<number> {
  const outputs = await runningOutputs(stack);
  const report = await statusReport(stack, outputs, timeout * 1000);
  const { isWell, findings } = report;
  if (json) process.stdout.write(`${JSON.stringify(report, null, 2)}\n`);
  else {
    const wrong = findings.filter(({ ok }) => !ok).length;
    const state = isWell ? "all is well" : `${wrong} of ${findings.length} things are not well`;
    process.stdout.write(`\n${renderFindings(findings)}${renderClosingBlock(stack, outputs, state)}`);
  }
  return isWell ? 0 : exitCodes.failed;
}
