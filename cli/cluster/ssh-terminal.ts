import { readyTimeout } from "@drover/lib/ready-timeout";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { sshArgs } from "../../components/machines/ssh-options";
import { root } from "../host/paths";
import { writeSshKey } from "../pulumi/load-stack";
import type { Outputs } from "../pulumi/state";
import { runInTerminal } from "../terminal/run";
import { type Login, useTimeoutOf } from "./ssh-targets";

export interface TerminalCommand {
  /** A shell command line. Default: an interactive shell. */
  line?: string;
  /** Allocate a pseudo-terminal for the command. */
  hasTerminal?: boolean;
}

/** Runs the system's `ssh` in this terminal, and returns the remote exit code. */
export function sshInTerminal(
  stack: string,
  { ssh, bastion }: Outputs,
  { hostname, instance, address }: Login,
  { line, hasTerminal = false }: TerminalCommand,
): Promise<number> {
  const key = writeSshKey(stack, ssh.privateKey);
  useTimeoutOf(stack);
  const readyTimeoutSeconds = machineTimeout(readyTimeout.defaultSeconds);
  return runInTerminal("ssh", [
    "-F",
    "none",
    ...sshArgs({ key, stack, root, hostname, instance, jump: bastion ?? undefined, readyTimeoutSeconds }),
    "-o",
    "BatchMode=no",
    ...(hasTerminal ? ["-t"] : []),
    `${ssh.user}@${address}`,
    ...(line === undefined ? [] : [line]),
  ]);
}
