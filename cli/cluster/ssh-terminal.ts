import { sshArgs } from "../../components/machines/ssh-options";
import { root } from "../host/paths";
import { writeSshKey } from "../pulumi/open-stack";
import type { Outputs } from "../pulumi/stack";
import { runInTerminal } from "../terminal/run";
import type { Login } from "./ssh-targets";

export interface TerminalCommand {
  /** A line for the machine's shell; without it, a shell. */
  line?: string;
  /** Give the command a terminal of its own, as a shell has. */
  hasTerminal?: boolean;
}

/** Runs the system's `ssh` to a machine with this process's terminal, and gives the exit code of what ran there. */
export function sshInTerminal(
  stack: string,
  { ssh, bastion }: Outputs,
  { hostname, instance, address }: Login,
  { line, hasTerminal = false }: TerminalCommand,
): Promise<number> {
  const key = writeSshKey(stack, ssh.privateKey);
  return runInTerminal("ssh", [
    "-F",
    "none",
    ...sshArgs({ key, stack, root, hostname, instance, jump: bastion ?? undefined }),
    "-o",
    "BatchMode=no",
    ...(hasTerminal ? ["-t"] : []),
    `${ssh.user}@${address}`,
    ...(line === undefined ? [] : [line]),
  ]);
}
