import { createInterface } from "node:readline/promises";
import { parseArgs } from "node:util";
import { at, list, type Question } from "./account";
import { accounts, hostCloud } from "./clouds";

/** A question of one cloud, or of all. */
interface CloudQuestion extends Question {
  cloud?: string;
}

/** The questions in order. Their defaults come from the template. */
export const questions: readonly CloudQuestion[] = [
  { flag: "domain", text: "DNS domain of the cluster", path: at("domain") },
  { flag: "purpose", text: "Purpose: production or test", path: at("purpose") },
  { flag: "slaves", text: "Number of slaves", path: at("slaves") },
  { flag: "ssh-from", text: "Networks that may log in to the bastion", path: at("access", "sshFrom"), value: list },
  { flag: "core-size", text: "Size of core machines", path: at("machines", "core", "size") },
  { flag: "slave-size", text: "Size of slaves", path: at("machines", "slave", "size") },
  { flag: "bastion-size", text: "Size of the bastion", path: at("machines", "bastion", "size") },
  { flag: "budget", text: "Monthly budget in USD", path: at("policy", "monthlyBudget"), value: Number },
  ...Object.entries(accounts).flatMap(([cloud, account]) =>
    account.questions.map((question) => ({ ...question, cloud })),
  ),
];

/** The clouds that `drover init` supports. */
export const clouds = [hostCloud, ...Object.keys(accounts)];

/** The questions that also apply to a cloud without an account. */
const flagsWithoutAccount = ["domain", "slaves"];

/** The parsed arguments. */
export interface InitRequest {
  cloud: string;
  name: string;
  /** Answers by flag. */
  given: ReadonlyMap<string, string>;
  /** Monthly prices in USD that override the table. */
  prices: Readonly<Record<string, number>>;
  /** Whether to check the account. */
  check: boolean;
  /** Whether to use the template's values instead of prompting. */
  yes: boolean;
}

/** "m1.large=40" */
function price(word: string): [string, number] {
  const [name = "", usd = ""] = word.split(/=(?=[^=]*$)/);
  if (name === "" || !/^\d+(\.\d+)?$/.test(usd)) {
    throw new Error(`--price ${word}: it must be <name>=<USD a month>, for instance m1.large=40`);
  }
  return [name, Number(usd)];
}

/**
 * Parses the arguments of `drover init`.
 * @throws Error for an invalid argument, with the valid choices
 */
export function readArgs(args: readonly string[]): InitRequest {
  const text = { type: "string" } as const;
  const options = {
    cloud: text,
    name: text,
    ...Object.fromEntries(questions.map(({ flag }) => [flag, text])),
    price: { type: "string", multiple: true },
    yes: { type: "boolean" },
    "no-check": { type: "boolean" },
  } as const;
  let values: Record<string, unknown>;
  let words: string[];
  try {
    ({ values, positionals: words } = parseArgs({ args: [...args], options, strict: true, allowPositionals: true }));
  } catch (error) {
    const known = Object.keys(options).map((flag) => `--${flag}`);
    throw new Error(`${(error as Error).message.split(". ")[0]}. Valid options: ${known.join(", ")}`);
  }
  const cloud = clouds.find((known) => known === values.cloud);
  if (!cloud)
    throw new Error(
      `--cloud${values.cloud === undefined ? " is required" : `: ${values.cloud} is invalid`}; it must be one of ${clouds.join(", ")}`,
    );
  const [name = "", ...more] = [...(values.name === undefined ? [] : [String(values.name)]), ...words];
  if (more.length > 0) throw new Error(`more than one environment is named: ${[name, ...more].join(", ")}`);
  if (!/^[a-z][a-z0-9-]{0,30}[a-z0-9]$/.test(name)) {
    throw new Error(
      `the name ${JSON.stringify(name)} is invalid; it must be 2 to 32 lower-case letters, digits and inner dashes, a letter first`,
    );
  }
  const isForeign = ({ flag, cloud: own }: CloudQuestion) =>
    own ? own !== cloud : !accounts[cloud] && !flagsWithoutAccount.includes(flag);
  const foreign = questions.find((question) => isForeign(question) && values[question.flag] !== undefined);
  if (foreign) throw new Error(`--${foreign.flag} is for ${foreign.cloud ?? "other clouds"}, not for ${cloud}`);
  const given = questions.flatMap(({ flag }): [string, string][] =>
    typeof values[flag] === "string" ? [[flag, String(values[flag])]] : [],
  );
  return {
    cloud,
    name,
    given: new Map(given),
    prices: Object.fromEntries(((values.price as string[] | undefined) ?? []).map(price)),
    check: values["no-check"] !== true,
    yes: values.yes === true,
  };
}

/** Prompts for the values that no flag supplied. An empty answer accepts the default. */
export async function promptForMissing(
  open: readonly Question[],
  defaultOf: (question: Question) => string,
  streams: { input: NodeJS.ReadableStream; output: NodeJS.WritableStream },
): Promise<Map<string, string>> {
  const terminal = createInterface(streams);
  const answers = new Map<string, string>();
  try {
    for (const question of open) {
      const shown = defaultOf(question);
      const answer = (await terminal.question(`${question.text}${shown === "" ? "" : ` [${shown}]`}: `)).trim();
      if (answer !== "") answers.set(question.flag, answer);
    }
  } finally {
    terminal.close();
  }
  return answers;
}
