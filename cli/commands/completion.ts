import { Argument, type Command } from "commander";
import { completionScript } from "../completion";
import { stacksDir } from "../environments";

export function addCompletion(drover: Command): void {
  drover
    .command("completion")
    .description("Print a shell script that completes commands, options and environments.")
    .addArgument(new Argument("<shell>").choices(["bash", "zsh"]))
    .addHelpText("after", "\nExample, also for ~/.bashrc:\n  $ source <(drover completion bash)")
    .action((shell: "bash" | "zsh") => {
      process.stdout.write(completionScript(drover, shell, stacksDir));
    });
}
