import { nearest } from "@drover/lib/nearest";
import { Argument, type Command, InvalidArgumentError, Option } from "commander";
import { environments } from "./pulumi/stack";

/** What a script may conclude from `drover`'s exit code. 0: done, and all is well. */
export const exitCodes = {
  /** It was tried and failed, or what was asked about is not well. */
  failed: 1,
  /** The command line was not understood, or not enough: nothing was done. */
  refused: 2,
};

/** Reads the name of an environment. @throws InvalidArgumentError that names the one that was probably meant */
export function anEnvironment(name: string): string {
  const known = environments();
  if (known.includes(name)) return name;
  const meant = nearest(name, known);
  throw new InvalidArgumentError(
    `there is no environment ${JSON.stringify(name)}${meant ? `, did you mean ${meant}?` : ":"} stacks/ has ${known.join(", ")}`,
  );
}

/** The environment of a command that names none. */
export function defaultEnvironment(): string {
  return process.env.DROVER_ENV || "local";
}

/** Rejects a `DROVER_ENV` that names no environment, unless the command was given another one. */
export function checkDefaultEnvironment(command: Command): void {
  const name = process.env.DROVER_ENV;
  const position = command.registeredArguments.findIndex((argument) => argument.name() === "environment");
  if (!name || ![command.processedArgs[position], command.opts().environment].includes(name)) return;
  try {
    anEnvironment(name);
  } catch (error) {
    command.error(`error: DROVER_ENV is invalid: ${(error as Error).message}`);
  }
}

/** An argument that names one of the environments in stacks/. */
export function environmentArgument(): Argument {
  return new Argument("[environment]", "one of stacks/")
    .default(defaultEnvironment(), "$DROVER_ENV or local")
    .argParser(anEnvironment);
}

/** The same for commands whose arguments name something within a cluster. */
export function environmentOption(): Option {
  return new Option("-e, --environment <name>", "one of stacks/")
    .default(defaultEnvironment(), "$DROVER_ENV or local")
    .argParser(anEnvironment);
}

/** Reads an argument that counts something. */
export function wholeNumber(text: string): number {
  if (/^\d{1,6}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("it must be a whole number from 0");
}

/** How long a command waits. */
export function timeoutOption(seconds = 300, description = "how long to wait"): Option {
  return new Option("-t, --timeout <seconds>", description).default(seconds).argParser((text) => {
    const seconds = Number(text);
    if (seconds > 0) return seconds;
    throw new InvalidArgumentError("it must be a number of seconds above 0");
  });
}

/** Lines for the end of a command's help. */
export function examples(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  $ drover ${line}`).join("\n")}`;
}

/** Makes what a command gives the exit code of the process. */
export function exitsWith<Args extends unknown[]>(run: (...args: Args) => Promise<number>) {
  return async (...args: Args): Promise<void> => {
    process.exitCode = await run(...args);
  };
}
