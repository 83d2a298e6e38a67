import type { Billed } from "../../policy/cost/estimate";
import type { Environment } from "../../stacks/environment";
import type { Finding } from "../terminal/format";

/** One value that a new environment needs. */
export interface Question {
  /** The flag `--<flag>` that gives it without asking. */
  flag: string;
  text: string;
  /** Where the value goes in the environment's file. */
  path: readonly string[];
  /** What the file takes from the answer; text by default. */
  value?: (answer: string) => unknown;
}

/** What an account may change in a new environment's file beside the answers. */
export interface WritableFile {
  leaveOut(path: readonly string[]): void;
  spreadCore(zones: readonly string[]): void;
  setEncryptedTypes(types: readonly string[]): void;
}

/** Where the machines of an environment are to be, as `npm run up` looks at it before anything is made there. */
export interface Account {
  /** The variables that hold its credentials in CI. */
  credentialVariables?: readonly string[];
  /** What will be on the bill, as far as it is known before anything is there. */
  billed(environment: Environment): Billed[];
  /** What becomes of block volumes that tasks made when the stack goes; no stack knows of them. Default: there are none. */
  volumesOfTasks?(environment: Environment): { stay: boolean; text: string };
  /**
   * Looks at the account that the environment is for, and changes nothing.
   * @throws Error when there are no credentials, they are refused, or the cloud does not answer
   */
  check(environment: Environment): Promise<Finding[]>;
}

/** An account with a cloud, for which `npm run init` can write an environment. */
export interface CloudAccount extends Account {
  /** What only this cloud needs to know. */
  questions: readonly Question[];
  /** Writes what follows from the answers, by flag, and from what is on this computer. */
  settle?(file: WritableFile, answers: ReadonlyMap<string, string>): void;
}

/** Answers with commas in them; an empty one is an empty list. */
export const list = (answer: string) =>
  answer
    .split(",")
    .map((part) => part.trim())
    .filter((part) => part !== "");

/** The path of a value in an environment's file. */
export const at = (...path: string[]) => path.map((key, i) => (i === 0 ? `drover:${key}` : key));

/** Machines of an environment by size. */
export function machinesOf({ core, pools, machines }: Environment): { size: string; count: number }[] {
  const counted = new Map<string, number>();
  const add = (size: string | undefined, count: number) => {
    if (size !== undefined && count > 0) counted.set(size, (counted.get(size) ?? 0) + count);
  };
  add(machines.core.size, core.length);
  add(machines.bastion.size, 1);
  for (const pool of pools) add(pool.size ?? machines.slave.size, pool.slaves.length);
  return [...counted].map(([size, count]) => ({ size, count }));
}
