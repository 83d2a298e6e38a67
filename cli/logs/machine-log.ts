import type { LogOptions } from "@drover/lib/marathon/app-log";
import { NamedLines } from "@drover/lib/named-lines";
import { SshConnection, type SshTarget } from "../../operations/ssh/connection";
import { shellCommand } from "../../operations/ssh/shell";
import type { Environment } from "../../stacks/environment";
import { serviceNames } from "../../stacks/settings/services";

/** Limit of reading what there is, and the longest that a timer can be, for following. */
const readLimitMs = 30_000;
const followLimitMs = 2 ** 31 - 1;

/** Where a service's log is: on each machine of a role, by a command. */
export interface ServiceLog {
  role: "core" | "slave";
  command: string;
}

const journal = ({ lines, follow }: LogOptions) => ["journalctl", `--lines=${lines}`, ...(follow ? ["--follow"] : [])];

/** The log of a service of the cluster itself; undefined when there is none of that name, or it is an app. */
export function serviceLog(name: string, { chronos }: Environment, options: LogOptions): ServiceLog | undefined {
  if (name === "mesos-agent" || name === "volumes") {
    return { role: "slave", command: shellCommand(["sudo", ...journal(options), `--unit=${name}`]) };
  }
  const isApp = name === "chronos" && chronos.placement === "marathon";
  if (isApp || !serviceNames.some((known) => known === name)) return undefined;
  const follow = options.follow ? ["--follow"] : [];
  return {
    role: "core",
    command: `${shellCommand(["docker", "logs", `--tail=${options.lines}`, ...follow, name])} 2>&1`,
  };
}

/** The journal of a machine: what runs on it, but for the output of containers. */
export function machineLog(options: LogOptions): string {
  return shellCommand(["sudo", ...journal(options)]);
}

/**
 * Prints what a command gives on each of several machines, line by line behind the machine's name.
 * @param complain is told of a machine where that fails
 * @returns whether it worked anywhere
 */
export async function printFromMachines(
  machines: readonly SshTarget[],
  command: string,
  follow: boolean,
  print: (text: string) => void,
  complain: (text: string) => void,
): Promise<boolean> {
  const done = await Promise.all(
    machines.map(async (machine) => {
      let connection: SshConnection | undefined;
      try {
        connection = await SshConnection.connect(machine);
        const lines = new NamedLines(machine.hostname, print);
        await connection.exec(command, follow ? followLimitMs : readLimitMs, undefined, lines);
        return true;
      } catch (error) {
        complain((error as Error).message);
        return false;
      } finally {
        connection?.close();
      }
    }),
  );
  return done.includes(true);
}
