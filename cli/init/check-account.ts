import type { Environment } from "../../stacks/environment";
import { renderFindings } from "../terminal/format";
import { accountOf } from "./clouds";

/**
 * Checks an environment's account, and prints the results.
 * @param untouched the reassurance in the error, such as "nothing was written"
 * @throws Error when a check fails, after all results are printed
 */
export async function checkAccount(environment: Environment, untouched: string): Promise<void> {
  const findings = (await accountOf(environment)?.check(environment)) ?? [];
  if (findings.length === 0) return;
  const { name } = environment;
  process.stdout.write(`Requirements of ${name}:\n${renderFindings(findings)}\n`);
  if (findings.every(({ ok }) => ok)) return;
  throw new Error(
    `${name} failed the account checks, so ${untouched}. Fix the lines marked NO, or skip the check with --no-check.`,
  );
}
