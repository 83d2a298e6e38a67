import { shellWord } from "@drover/lib/ssh/shell";
import { Argument, type Command } from "commander";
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

/** The words that may follow a command: subcommands, options, argument choices and `$environments`. */
function wordsAfter(command: Command): string {
  const options = command.createHelp().visibleOptions(command);
  const flags = options.flatMap(({ short, long }) => [short, long]).filter((flag) => flag !== undefined);
  const values = command.registeredArguments.flatMap((argument) =>
    argument.name() === "environment" || command.name() === "use" ? "$environments" : (argument.argChoices ?? []),
  );
  return [...command.commands.map((subcommand) => subcommand.name()), ...flags, ...values].join(" ");
}

/**
 * The completion script for bash or zsh. It lists the environments at completion time.
 * @param stacks the directory of the environment files
 */
export function completionScript(program: Command, shell: "bash" | "zsh", stacks: string): string {
  const commands = program.createHelp().visibleCommands(program);
  const cases = commands.map((command) => `      ${command.name()}) words="${wordsAfter(command)}" ;;`);
  return `${shell === "zsh" ? "autoload -U +X compinit bashcompinit && compinit && bashcompinit\n" : ""}_drover() {
  local word=\${COMP_WORDS[COMP_CWORD]} before=\${COMP_WORDS[COMP_CWORD-1]} words="" environments
  environments=$(ls ${shellWord(stacks)} | sed -n 's/^Pulumi\\.\\(.*\\)\\.yaml$/\\1/p')
  if [ "$COMP_CWORD" -eq 1 ]; then
    words="${commands.map((command) => command.name()).join(" ")}"
  elif [ "$before" = -e ] || [ "$before" = --environment ]; then
    words=$environments
  else
    case \${COMP_WORDS[1]} in
${cases.join("\n")}
    esac
  fi
  COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _drover drover
`;
}
