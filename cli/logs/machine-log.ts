import { Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import type { LogOptions } from "@drover/lib/mesos/logs/entry";
import { execOn, type SshTarget } from "@drover/lib/ssh/connection";
import { shellCommand } from "@drover/lib/ssh/shell";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import type { Environment } from "../../stacks/environment";
import { serviceNames } from "../../stacks/settings/services";

/** Following uses the longest timeout that a timer supports. */
const readTimeoutMs = 30_000;
const followTimeoutMs = 2 ** 31 - 1;

/** The command that prints a service's log, and the machines to run it on. */
export interface ServiceLog {
  role: "core" | "slave";
  command: string;
}

/** journalctl takes a 32-bit number. */
const countOf = (lines: number): string => (lines < 2 ** 31 ? String(lines) : "all");

function journal({ lines, follow, sinceMs, timestamps }: LogOptions): string[] {
  return [
    ...["journalctl", `--lines=${countOf(lines)}`],
    ...(follow ? ["--follow"] : []),
    ...(sinceMs === undefined ? [] : [`--since=@${Math.floor(sinceMs / 1000)}`]),
    ...(timestamps ? ["--utc", "--output=short-iso-precise"] : []),
  ];
}

/** Undefined if the name is not a cluster service, or the service runs as an app. */
export function serviceLog(name: string, { chronos }: Environment, options: LogOptions): ServiceLog | undefined {
  if (name === "mesos-agent" || name === "volumes") {
    return { role: "slave", command: shellCommand(["sudo", ...journal(options), `--unit=${name}`]) };
  }
  const isApp = name === "chronos" && chronos.placement === "marathon";
  if (isApp || !serviceNames.some((known) => known === name)) return undefined;
  const { lines, follow, sinceMs, timestamps } = options;
  const flags = [
    `--tail=${countOf(lines)}`,
    ...(follow ? ["--follow"] : []),
    ...(sinceMs === undefined ? [] : [`--since=${Math.floor(sinceMs / 1000)}`]),
    ...(timestamps ? ["--timestamps"] : []),
  ];
  return { role: "core", command: `${shellCommand(["docker", "logs", ...flags, name])} 2>&1` };
}

/** The command that prints a machine's journal, which excludes the output of containers. */
export function machineLog(options: LogOptions): string {
  return shellCommand(["sudo", ...journal(options)]);
}

/**
 * Runs a command on several machines, and prefixes each line with the machine's name.
 * @param warn receives the error of each machine on which it fails
 * @returns whether it succeeded on any machine
 */
export async function printFromMachines(
  machines: readonly SshTarget[],
  command: string,
  follow: boolean,
  print: (text: string) => void,
  warn: (text: string) => void,
): Promise<boolean> {
  const done = await Promise.all(
    machines.map(async (machine) => {
      try {
        const lines = new NamedLines(machine.hostname, print);
        await execOn(machine, command, follow ? followTimeoutMs : machineTimeout(readTimeoutMs), undefined, lines);
        return true;
      } catch (error) {
        warn((error as Error).message);
        return false;
      }
    }),
  );
  return done.includes(true);
}

/** Prints a log stream line by line, each prefixed with the name of its source. */
export class NamedLines extends Writable {
  private readonly decoder = new StringDecoder("utf8");
  private rest = "";

  constructor(
    private readonly name: string,
    private readonly print: (text: string) => void,
  ) {
    super();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    const lines = (this.rest + this.decoder.write(chunk)).split("\n");
    this.rest = lines.pop() ?? "";
    if (lines.length > 0) this.print(lines.map((line) => `${this.name} | ${line}\n`).join(""));
    done();
  }

  override _final(done: () => void): void {
    if (this.rest !== "") this.print(`${this.name} | ${this.rest}\n`);
    done();
  }
}
