import type { Command } from "commander";
import { runningOutputs } from "../cluster/outputs";
import { environmentArgument, examples, exitCodes, exitsWith, timeoutOption } from "../command-line";
import { overallState, statusReport } from "../status/report";
import { renderClusterSummary } from "../status/summary";
import { renderFindings } from "../terminal/format";

export function addStatus(drover: Command): void {
  drover
    .command("status")
    .description("Check a cluster's health and show its endpoints. Exits with 1 if a check fails.")
    .addArgument(environmentArgument())
    .option("--json", "print JSON")
    .addOption(timeoutOption(2.5, "how long each machine and service may take to respond"))
    .addHelpText("after", examples("status", "status ci --json"))
    .action(exitsWith(status));
}

async function status(stack: string, { json, timeout }: { json?: boolean; timeout: number }): Promise<number> {
  const outputs = await runningOutputs(stack);
  const report = await statusReport(stack, outputs, timeout * 1000);
  const { isWell, findings } = report;
  if (json) process.stdout.write(`${JSON.stringify(report, null, 2)}\n`);
  else {
    const state = overallState(findings);
    // Scripts match the name in JSON.
    const shown = findings.map((each) => (each.what === "front door" ? { ...each, what: "load balancer" } : each));
    process.stdout.write(`\n${renderFindings(shown)}${renderClusterSummary(stack, outputs, state)}`);
  }
  return isWell ? 0 : exitCodes.failed;
}
