import { setTimeout as delay } from "node:timers/promises";

/** So many looks in a row must find nothing: a member may answer once and be gone again. */
const looksInRow = 3;
const pollMs = 1_500;

/**
 * Looks until three looks in a row have found nothing wrong.
 * @param look gives what is wrong
 * @param limitMs 0: whatever is wrong now counts
 * @throws Error with what was wrong last when it is wrong still after the limit
 */
export async function waitUntilStable(
  look: () => Promise<readonly string[]>,
  limitMs: number,
  tell: (wrong: string) => void = () => {},
): Promise<void> {
  const until = Date.now() + limitMs;
  for (let good = 0; ; ) {
    const wrong = await look();
    good = wrong.length === 0 ? good + 1 : 0;
    if (good === looksInRow) return;
    if (wrong.length > 0) {
      if (Date.now() >= until) throw new Error(wrong.join("; "));
      tell(wrong.join("; "));
    }
    await delay(pollMs);
  }
}
