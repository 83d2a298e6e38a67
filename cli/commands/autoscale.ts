import type { Command } from "commander";
import type * as Autoscaling from "../autoscale/autoscale";
import { environmentArgument, examples, exitsWith, wholeNumber } from "../command-line";

export function addAutoscale(drover: Command): void {
  drover
    .command("autoscale")
    .description(
      "Adjust the number of slaves to the load, once: for cron. It changes only `slaves` in the environment's file, refuses while other changes are pending, and keeps slaves whose tasks cannot move.",
    )
    .addArgument(environmentArgument())
    .requiredOption("--max <slaves>", "never more", wholeNumber)
    .option("--min <slaves>", "never fewer", wholeNumber, 1)
    .option("--cool-down <seconds>", "after any update, wait so long", wholeNumber, 300)
    .option("--dry-run", "only say what would be done")
    .addHelpText("after", examples("autoscale --max 10 --dry-run", "autoscale prod --min 3 --max 40"))
    .action(
      exitsWith((stack: string, options: Autoscaling.AutoscaleOptions) =>
        // Loaded only here: Pulumi's library and Marathon's rules would slow the start of every command.
        (require("../autoscale/autoscale") as typeof Autoscaling).autoscale(stack, options),
      ),
    );
}
