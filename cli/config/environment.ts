import type { ClusterSettings } from "../../stacks/cluster-resources";
import type { Environment } from "../../stacks/environment";
import { environmentOfFile, readEnvironmentFile } from "../../stacks/reader";
import { decryptSetting } from "./decrypt";

/** A command may read its environment several times. */
const printedWarnings = new Set<string>();

function warnOnce(warning: string): void {
  if (!printedWarnings.has(warning)) process.stderr.write(`warning: ${warning}\n`);
  printedWarnings.add(warning);
}

/**
 * The environment that a stack's file describes, with this project's passphrase.
 * @param warn receives one line for each deprecated setting
 * @param settings the arguments in the stack's program
 * @throws ConfigurationError
 */
export function environmentIn(stack: string, yaml: string, warn = warnOnce, settings?: ClusterSettings): Environment {
  return environmentOfFile(stack, readEnvironmentFile(stack, yaml, decryptSetting), warn, settings);
}
