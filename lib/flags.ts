import { readFileSync } from "node:fs";
import { nearest } from "./nearest";

/** Defines a flag. `initial` is the default, as text that is parsed like any other value. */
export interface Flag<T> {
  parse(text: string): T;
  initial?: string;
  required?: boolean;
  /** For on/off flags: `<prefix><negation><NAME>` switches it off. */
  negatable?: boolean;
  /** The value is a path itself: a leading `file://` is not replaced by the file's content. */
  isPath?: boolean;
}

type Parsed<F> = F extends Flag<infer T> ? T : never;

export type FlagValues<Table extends Record<string, Flag<unknown>>> = { [Name in keyof Table]: Parsed<Table[Name]> };

export interface ParsedFlags<Table extends Record<string, Flag<unknown>>> {
  values: FlagValues<Table>;
  /** The text of every flag that has a value, by lower-case name. */
  texts: Record<string, string>;
}

export interface FlagOptions {
  /** For example `MESOS_`. */
  prefix: string;
  /** The infix that disables a flag: `NO_` for Mesos, `DISABLE_` for Marathon. */
  negation?: string;
  /** Full names of variables that have the prefix but are not flags. */
  others?: string[];
}

/** Lists all problems, one per line. */
export class FlagError extends Error {
  constructor(problems: string[]) {
    super(problems.join("\n"));
    this.name = "FlagError";
  }
}

/**
 * Reads flags from environment variables: the flag `zk_session_timeout` is `<PREFIX>ZK_SESSION_TIMEOUT`. A value
 * `file:///path` stands for the file's content. Names in the table are lower case with underscores.
 * @throws FlagError for unknown variables with the prefix, invalid values and missing required flags
 */
export function parseFlags<Table extends Record<string, Flag<unknown>>>(
  table: Table,
  environment: Record<string, string | undefined>,
  options: FlagOptions,
): ParsedFlags<Table> {
  const names = Object.keys(table);
  const variableOf = (name: string) => options.prefix + name.toUpperCase();
  const negationOf = (name: string) => `${options.prefix}${options.negation ?? "NO_"}${name.toUpperCase()}`;
  const known = new Set(
    names.flatMap((name) => [variableOf(name), ...(table[name]?.negatable ? [negationOf(name)] : [])]),
  );
  const problems = unknownVariables(environment, known, options);
  const values: Record<string, unknown> = {};
  const texts: Record<string, string> = {};
  for (const [name, flag] of Object.entries(table)) {
    const variable = variableOf(name);
    const negated = flag.negatable ? environment[negationOf(name)] : undefined;
    const given =
      negated === undefined ? environment[variable] : String(!booleanOrReport(negated, negationOf(name), problems));
    if (negated !== undefined && environment[variable] !== undefined) {
      problems.push(`${negationOf(name)} and ${variable} conflict: set only one of them`);
    }
    const text = given ?? flag.initial;
    if (text === undefined) {
      if (flag.required) {
        problems.push(`${variable} is required`);
      }
      continue;
    }
    try {
      const content = text.startsWith("file://") && !flag.isPath ? readFileSync(text.slice(7), "utf8").trim() : text;
      values[name] = flag.parse(content);
      texts[name] = content;
    } catch (error) {
      problems.push(`${variable}: ${(error as Error).message}`);
    }
  }
  if (problems.length > 0) {
    throw new FlagError(problems);
  }
  return { values: values as FlagValues<Table>, texts };
}

function booleanOrReport(text: string, variable: string, problems: string[]): boolean {
  try {
    return parseBoolean(text);
  } catch (error) {
    problems.push(`${variable}: ${(error as Error).message}`);
    return false;
  }
}

function unknownVariables(
  environment: Record<string, string | undefined>,
  known: Set<string>,
  { prefix, others = [] }: FlagOptions,
): string[] {
  return Object.keys(environment)
    .filter((variable) => variable.startsWith(prefix) && !known.has(variable) && !others.includes(variable))
    .map((variable) => {
      const suggestion = nearest(variable, [...known]);
      return `${variable} is not a known flag${suggestion ? `; did you mean ${suggestion}?` : ""}`;
    });
}

function parseBoolean(text: string): boolean {
  if (["true", "1", ""].includes(text)) {
    return true;
  }
  if (["false", "0"].includes(text)) {
    return false;
  }
  throw new Error(`'${text}' is neither true nor false`);
}

/** A text flag; optional if it has no default. */
export function textFlag(initial: string): Flag<string>;
export function textFlag(): Flag<string | undefined>;
export function textFlag(initial?: string): Flag<string | undefined> {
  return { parse: (text) => text, initial };
}

/** A required flag. `parse` throws for an invalid value. */
export function requiredFlag<T>(parse: (text: string) => T): Flag<T> {
  return { parse, required: true };
}

/** An optional flag. `parse` throws for an invalid value. */
export function optionalFlag<T>(parse: (text: string) => T): Flag<T | undefined> {
  return { parse };
}

/** A path flag. A leading `file://` is stripped. */
export function pathFlag(): Flag<string | undefined> {
  return { parse: (text) => text.replace(/^file:\/\//, ""), isPath: true };
}

/** Accepts `true`, `1` or an empty value, and `false` or `0`. `<prefix><negation><NAME>` disables it. */
export function booleanFlag(initial: boolean): Flag<boolean> {
  return { parse: parseBoolean, initial: String(initial), negatable: true };
}

/** An integer flag with inclusive bounds. */
export function integerFlag(initial: number, minimum = 0, maximum = Number.MAX_SAFE_INTEGER): Flag<number> {
  return { parse: (text) => parseInteger(text, minimum, maximum), initial: String(initial) };
}

/** Parses an integer with inclusive bounds. */
export function parseInteger(text: string, minimum: number, maximum: number): number {
  const number = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!(number >= minimum && number <= maximum)) {
    throw new Error(`'${text}' is not a whole number from ${minimum} to ${maximum}`);
  }
  return number;
}

/** An enum flag. */
export function choiceFlag<const Word extends string>(words: readonly Word[], initial: Word): Flag<Word> {
  const parse = (text: string) => {
    const word = words.find((candidate) => candidate === text);
    if (word === undefined) {
      throw new Error(`'${text}' is not one of ${words.join(", ")}`);
    }
    return word;
  };
  return { parse, initial };
}

/** Parses comma-separated base URLs. */
export function parseUrls(text: string): string[] {
  const urls = text.split(",").map((url) => url.trim());
  for (const url of urls) {
    if (!/^https?:\/\/[^/\s]+/.test(url) || !URL.canParse(url)) {
      throw new Error(`'${url}' is not a valid URL: use http://host:port, and separate several with commas`);
    }
  }
  return urls;
}

/** Parses a listen address, `address:port`. */
export function parseListen(text: string): { host: string; port: number } {
  const colon = text.lastIndexOf(":");
  if (colon < 1) throw new Error(`'${text}' is not address:port`);
  return { host: text.slice(0, colon), port: parseInteger(text.slice(colon + 1), 1, 65_535) };
}
