import { nearest } from "@drover/lib/nearest";
import { Argument, type Command, InvalidArgumentError, Option } from "commander";
import { defaultEnvironment, environments } from "./environments";

/** Exit codes other than 0. */
export const exitCodes = {
  /** The command failed, or found the cluster unhealthy. */
  failed: 1,
  /** The command line is invalid or incomplete; nothing was changed. */
  refused: 2,
};

/** Validates the name of an environment. @throws InvalidArgumentError that suggests the nearest name */
export function parseEnvironment(name: string): string {
  const known = environments();
  if (known.includes(name)) return name;
  const meant = nearest(name, known);
  const hint = known.length > 0 ? `stacks/ has ${known.join(", ")}` : "`drover init` creates one";
  throw new InvalidArgumentError(
    `there is no environment ${JSON.stringify(name)}${meant ? `, did you mean ${meant}?` : ":"} ${hint}`,
  );
}

/** The environment as a positional argument. The program adds `-e` to every command that has this argument. */
export function environmentArgument(): Argument {
  return new Argument("[environment]", "same as -e").argParser(parseEnvironment);
}

/** `-e`. The action always receives a value: see {@link resolveEnvironment}. */
export function environmentOption(): Option {
  const description = "the environment (default: $DROVER_ENV, the selected environment, or local)";
  return new Option("-e, --environment <name>", description).argParser(parseEnvironment);
}

const positionOfEnvironment = (command: Command): number =>
  command.registeredArguments.findIndex((argument) => argument.name() === "environment");

const hasEnvironmentOption = (command: Command): boolean =>
  command.options.some(({ long }) => long === "--environment");

/** Adds `-e` to a command and its subcommands wherever the environment is a positional argument. */
export function addEnvironmentOptions(command: Command): void {
  if (positionOfEnvironment(command) >= 0 && !hasEnvironmentOption(command)) command.addOption(environmentOption());
  command.commands.forEach(addEnvironmentOptions);
}

/** Options that destroy something without a prompt. They never apply to the selected environment. */
const unattendedOptions = ["--yes", "--force", "--delete-data"];

const environmentless = new WeakMap<Command, () => boolean>();

/** Lets a command run although its default environment does not exist, while `condition` holds. */
export function needsNoEnvironmentIf(command: Command, condition: () => boolean): void {
  environmentless.set(command, condition);
}

const withoutDefault = new WeakSet<Command>();

/** Marks a command whose `-e` is optional: without it, the action receives no environment. */
export function hasNoDefaultEnvironment(command: Command): void {
  withoutDefault.add(command);
}

/** The default environment, after checking that the command may use it. */
function checkedDefault(command: Command): string {
  const { name, source } = defaultEnvironment();
  if (environmentless.get(command)?.()) return name;
  try {
    parseEnvironment(name);
  } catch (error) {
    const what = {
      variable: "DROVER_ENV is invalid",
      selection: "the selected environment is invalid (see `drover use`)",
      "built-in": "name an environment with -e, or select one with `drover use`",
    }[source];
    command.error(`error: ${what}: ${(error as Error).message}`);
  }
  if (source !== "selection") return name;
  // A selection is easily forgotten, and scripts written without it expect `local`.
  const unattended = command.options.find(
    (option) => unattendedOptions.includes(option.long ?? "") && command.getOptionValue(option.attributeName()),
  );
  if (unattended && name !== "local") {
    command.error(`error: ${unattended.long} does not apply to the selected environment. Name it: -e ${name}`);
  }
  process.stderr.write(`Environment: ${name} (selected)\n`);
  return name;
}

/** Decides which environment a command acts on, and passes it to the action as both the option and the argument. */
export function resolveEnvironment(command: Command): void {
  const position = positionOfEnvironment(command);
  if (position < 0 && !hasEnvironmentOption(command)) return;
  const given: (string | undefined)[] = [command.processedArgs[position]];
  for (let each: Command | null = command; each; each = each.parent) given.push(each.opts().environment);
  const names = [...new Set(given.flatMap((name) => name ?? []))];
  if (names.length > 1) command.error(`error: more than one environment is named: ${names.join(", ")}`);
  if (names.length === 0 && withoutDefault.has(command)) return;
  const name = names[0] ?? checkedDefault(command);
  command.setOptionValue("environment", name);
  if (position >= 0) command.processedArgs[position] = name;
}

/** Parses a count. */
export function wholeNumber(text: string): number {
  if (/^\d{1,6}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("it must be a whole number from 0");
}

/** `--timeout`, in seconds. */
export function timeoutOption(seconds = 300, description = "how long to wait"): Option {
  return new Option("-t, --timeout <seconds>", description).default(seconds).argParser((text) => {
    const seconds = Number(text);
    if (seconds > 0) return seconds;
    throw new InvalidArgumentError("it must be a number of seconds above 0");
  });
}

/** The examples at the end of a command's help. */
export function examples(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  $ drover ${line}`).join("\n")}`;
}

/** Wraps an action so that its result becomes the exit code. */
export function exitsWith<Args extends unknown[]>(run: (...args: Args) => Promise<number>) {
  return async (...args: Args): Promise<void> => {
    process.exitCode = await run(...args);
  };
}
