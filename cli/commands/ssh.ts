import type { Command } from "commander";
import { shellCommand } from "../../operations/ssh/shell";
import { runningOutputs } from "../cluster/outputs";
import { sshInTerminal } from "../cluster/ssh-terminal";
import { anEnvironment, defaultEnvironment, examples, exitsWith } from "../command-line";

export function addSsh(drover: Command): void {
  drover
    .command("ssh")
    .description("Log in to a machine, or run a command there.")
    .argument("<machine>", "`<machine>` or `<environment>/<machine>`", aMachine)
    .argument("[command...]", "one argument is a line for the machine's shell; several reach the command as they are")
    .passThroughOptions()
    .addHelpText("after", examples("ssh ops100", "ssh ci/ops100 docker ps --all", "ssh ops100 'dmesg | tail'"))
    .action(exitsWith(ssh));
}

/** A machine of an environment, by their names. */
interface Target {
  stack: string;
  hostname: string;
}

function aMachine(text: string): Target {
  const [first = "", second] = text.split("/");
  if (second === undefined) return { stack: anEnvironment(defaultEnvironment()), hostname: first };
  return { stack: anEnvironment(first), hostname: second };
}

async function ssh({ stack, hostname }: Target, command: readonly string[]): Promise<number> {
  const outputs = await runningOutputs(stack);
  const machine = outputs.machines.find((candidate) => candidate.hostname === hostname);
  if (!machine) {
    const names = outputs.machines.map((candidate) => candidate.hostname).join(", ");
    throw new Error(`${stack} has no machine ${JSON.stringify(hostname)}; it has ${names}`);
  }
  const args = command[0] === "--" ? command.slice(1) : command;
  const line = args.length > 1 ? shellCommand(args) : args[0];
  return sshInTerminal(stack, outputs, machine, { line });
}
