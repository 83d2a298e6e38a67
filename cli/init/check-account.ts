import type { Environment } from "../../stacks/environment";
import { renderFindings } from "../terminal/format";
import { accountOf } from "./clouds";

/**
 * Looks at the account that an environment is for, and says what it needs there.
 * @param untouched what is so when this throws: "nothing was written"
 * @throws Error when something is missing, after all of it was told
 */
export async function checkAccount(environment: Environment, untouched: string): Promise<void> {
  const findings = (await accountOf(environment)?.check(environment)) ?? [];
  if (findings.length === 0) return;
  const { name } = environment;
  process.stdout.write(`What ${name} needs, and what there is:\n${renderFindings(findings)}\n`);
  if (findings.every(({ ok }) => ok)) return;
  throw new Error(`${name} would not come up, so ${untouched}. Change what is marked NO, or go on with --no-check.`);
}
