import { shellCommand } from "@drover/lib/ssh/shell";
import { type Command, InvalidArgumentError } from "commander";
import { withCluster } from "../cluster/cluster";
import { runningOutputs } from "../cluster/outputs";
import { findLogin } from "../cluster/slave";
import { sshInTerminal } from "../cluster/ssh-terminal";
import { environmentOption, examples, exitsWith, parseEnvironment } from "../command-line";

export function addSsh(drover: Command): void {
  const command = drover.command("ssh");
  const setEnvironment = (name: string) => {
    const other = command.opts().environment ?? name;
    if (other !== name) throw new InvalidArgumentError(`more than one environment is named: ${other}, ${name}`);
    command.setOptionValue("environment", parseEnvironment(name));
  };
  const parseMachine = (text: string) => {
    const [first = "", second] = text.split("/");
    if (second !== undefined) setEnvironment(first);
    return second ?? first;
  };
  // Options after the machine belong to the remote command, but no command is called `-e`.
  const parseWord = (word: string, words: readonly string[] = []) => {
    if (!["-e", "--environment"].includes(words.join(" "))) return [...words, word];
    setEnvironment(word);
    return [];
  };
  command
    .description("Log in to a machine, or run a command there.")
    .argument("<machine>", "a machine's name, or <environment>/<machine>", parseMachine)
    .argument("[command...]", "one argument is run by the machine's shell; several are passed unchanged", parseWord)
    .addOption(environmentOption())
    .passThroughOptions()
    .addHelpText("after", examples("ssh ops100", "ssh -e ci ops100 docker ps --all", "ssh ops100 'dmesg | tail'"))
    .action(exitsWith(ssh));
}

async function ssh(hostname: string, command: readonly string[], options: { environment: string }): Promise<number> {
  const stack = options.environment;
  const outputs = await runningOutputs(stack);
  // A machine of the stack must be reachable while the cluster is down.
  const listed = outputs.machines.find((machine) => machine.hostname === hostname);
  const machine = listed ?? (await withCluster(stack, (cluster) => findLogin(cluster, hostname)));
  const args = command[0] === "--" ? command.slice(1) : command;
  const line = args.length > 1 ? shellCommand(args) : args[0];
  return sshInTerminal(stack, outputs, machine, { line });
}
