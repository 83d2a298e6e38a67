import type { Command } from "commander";
import { autoscale } from "../autoscale/autoscale";
import { environmentArgument, examples, exitsWith, wholeNumber } from "../command-line";

export function addAutoscale(drover: Command): void {
  drover
    .command("autoscale")
    .description(
      "Adjust the number of slaves to the load once, for use with cron. It changes only `slaves` in the environment file, stops if other changes are pending, and keeps slaves whose tasks cannot move.",
    )
    .addArgument(environmentArgument())
    .requiredOption("--max <slaves>", "maximum number of slaves", wholeNumber)
    .option("--min <slaves>", "minimum number of slaves", wholeNumber, 1)
    .option("--cool-down <seconds>", "minimum time since the last update", wholeNumber, 300)
    .option("--dry-run", "print the decision and change nothing")
    .addHelpText("after", examples("autoscale --max 10 --dry-run", "autoscale prod --min 3 --max 40"))
    .action(exitsWith(autoscale));
}
