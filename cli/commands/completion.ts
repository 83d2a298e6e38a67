import { join } from "node:path";
import { Argument, type Command } from "commander";
import { completionScript } from "../completion";
import { root } from "../host/paths";

export function addCompletion(drover: Command): void {
  drover
    .command("completion")
    .description("Print the completion of commands, options and environments for a shell.")
    .addArgument(new Argument("<shell>").choices(["bash", "zsh"]))
    .addHelpText("after", "\nExample, also for ~/.bashrc:\n  $ source <(drover completion bash)")
    .action((shell: "bash" | "zsh") => {
      process.stdout.write(completionScript(drover, shell, join(root, "stacks")));
    });
}
