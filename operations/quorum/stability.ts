import { poll } from "@drover/lib/poll";

/** A member may respond once and fail again, so one successful check is not enough. */
const requiredSuccesses = 3;
const pollMs = 1_500;

/**
 * Polls until three consecutive checks find no problems.
 * @param timeoutMs 0: fail at the first problem
 * @throws Error with the problems of the first check that fails after the timeout
 */
export async function waitUntilStable(
  check: () => Promise<readonly string[]>,
  timeoutMs: number,
  report: (problems: string) => void = () => {},
): Promise<void> {
  const deadline = Date.now() + timeoutMs;
  let successes = 0;
  const isStable = async () => {
    const problems = await check();
    if (problems.length === 0) return ++successes === requiredSuccesses;
    successes = 0;
    if (Date.now() >= deadline) throw new Error(problems.join("; "));
    report(problems.join("; "));
    return false;
  };
  // A run of successes may continue past the deadline.
  await poll(isStable, { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: pollMs });
}
