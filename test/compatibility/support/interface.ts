import type { Command } from "commander";
import type { Routes } from "./routes";

/** A command's flags, and its arguments in order: `<required>`, `[optional]`, `[several...]`. */
export interface Usage {
  arguments: string[];
  flags: string[];
}

/** What a release offers to scripts and to HTTP clients. */
export interface Interface {
  scripts: string[];
  commands: Record<string, Usage>;
  benchmarks: string[];
  routes: Routes;
}

/** The usage of every command. A flag that takes a value is followed by `=`. */
export function usagesOf(program: Command): Record<string, Usage> {
  const usage = (command: Command): Usage => ({
    arguments: command.registeredArguments.map((argument) => {
      const name = `${argument.name()}${argument.variadic ? "..." : ""}`;
      return argument.required ? `<${name}>` : `[${name}]`;
    }),
    flags: command.options.flatMap(({ short, long, required }) =>
      [short, long].flatMap((flag) => (flag ? `${flag}${required ? "=" : ""}` : [])),
    ),
  });
  const named = (command: Command) => [command.name(), ...command.aliases()].map((name) => [name, usage(command)]);
  return Object.fromEntries([["", usage(program)], ...program.commands.flatMap(named)]);
}

/** The flags of `init`, which has its own parser, from the error that it gives for an unknown flag. */
export function flagsIn(error: string): string[] {
  return (error.match(/--[a-z][a-z-]*/g) ?? []).filter((flag) => ![unknownFlag, "--help"].includes(flag));
}

export const unknownFlag = "--unknown-flag";

/** The benchmarks that bench/main.ts lists when it is given none. */
export function benchmarksIn(error: string): string[] {
  return /one or more of ([\w, -]+)/.exec(error)?.[1]?.split(", ") ?? [];
}
