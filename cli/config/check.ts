import { checkDefinitions } from "../../components/apps/check-definitions";
import { ConfigurationError, stackFile } from "../../stacks/configuration-error";
import { environmentOf } from "../../stacks/environment";
import { fullKey, type Key } from "../../stacks/file/keys";
import { readEnvironmentFile } from "../../stacks/reader";
import { decryptSetting } from "./decrypt";

export interface Edit {
  /** The environment file's text. */
  before: string;
  after: string;
  changes: readonly { path: Key; value?: unknown }[];
  /** The values of the new secrets, by the text that stands for their ciphertext. */
  placeholders: ReadonlyMap<string, string>;
  /** Accepts every problem. */
  isForced: boolean;
}

const topKeyOf = (problem: string): string | undefined => /^drover:\w+/.exec(problem)?.[0];

/**
 * Validates a change of an environment file. Settings are set one at a time, so a section may be incomplete, and
 * the file's other problems do not prevent a change.
 * @returns the problems that remain
 * @throws Error with the problems that the change causes
 */
export function checkEdit(stack: string, { before, after, changes, placeholders, isForced }: Edit): string[] {
  const changed = changes.map(({ path: [first] }) => fullKey(first));
  const problemsIn = (text: string, ignored: readonly (string | undefined)[] = []): string[] => {
    const source = readEnvironmentFile(stack, text, decryptSetting, placeholders);
    const config = Object.fromEntries(Object.entries(source.config).filter(([key]) => !ignored.includes(key)));
    try {
      // A rejected change has no line in the file.
      const environment = environmentOf(stack, config, { source: { ...source, lineOf: () => undefined } });
      if (changed.includes("drover:apps")) checkDefinitions(environment);
      return [];
    } catch (error) {
      return error instanceof ConfigurationError ? [...error.problems] : [(error as Error).message];
    }
  };
  const [known, remaining] = [problemsIn(before), problemsIn(after)];
  if (isForced) return remaining;
  // Validation has stages, and a problem in one hides the problems of later ones.
  const isOwn = (problem: string) => changed.includes(topKeyOf(problem) ?? "drover:apps");
  const others = remaining.filter((problem) => !isOwn(problem)).map(topKeyOf);
  const found = known.length === 0 || others.length === 0 ? remaining : problemsIn(after, others);
  const onlyRemoves = changes.every(({ value }) => value === undefined);
  const mayBeIncomplete = !onlyRemoves || known.length > 0;
  const caused = found
    .filter((problem) => known.length === 0 || (isOwn(problem) && !known.includes(problem)))
    .filter((problem) => !(mayBeIncomplete && /^drover:\S+ is required; /.test(problem)));
  if (caused.length === 0) return remaining;
  const lines = caused.map((problem) => `  - ${problem}`);
  throw new Error(`${stackFile(stack)} was not changed, because it would be invalid:\n${lines.join("\n")}`);
}
