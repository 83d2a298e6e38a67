import type { ManualCommand } from "./extract";
import type { Reader } from "./reader";
import type { Answers } from "./terminal";

/** How the test runs one command of the manual. Every command that runs must exit with 0. */
export interface ManualStep {
  /** Why it cannot run here. */
  notRun?: string;
  /** What the page expects the reader to have done. */
  before?(reader: Reader): Promise<unknown>;
  /** What the reader types at its prompts. */
  answers?(reader: Reader): Answers;
  prints?: string | RegExp;
  /** Checks what the page promises. */
  after?(reader: Reader, output: string): Promise<unknown>;
}

/** The commands directly below one heading. The page, not this list, decides what runs and in which order. */
export interface Section {
  page: string;
  heading: string;
  before?(reader: Reader): Promise<unknown>;
  /** By the first line of each command. */
  steps: Record<string, ManualStep>;
  after?(reader: Reader): Promise<unknown>;
}

export const keyOf = ({ text }: ManualCommand): string => text.split("\n")[0] ?? "";
