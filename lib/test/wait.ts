import { setTimeout as sleep } from "node:timers/promises";

/**
 * Asks again every `pollMs` until the answer is neither undefined nor false, and returns it; an error counts as not yet.
 * @throws Error that names `what` after `limitMs`, with the last error as its cause
 */
export async function waitFor<T>(
  what: string,
  ask: () => T | undefined | false | Promise<T | undefined | false>,
  limitMs = 30_000,
  pollMs = 50,
): Promise<T> {
  const deadline = Date.now() + limitMs;
  let cause: unknown;
  for (;;) {
    try {
      const answer = await ask();
      if (answer !== undefined && answer !== false) {
        return answer;
      }
    } catch (error) {
      cause = error;
    }
    if (Date.now() > deadline) {
      throw new Error(`waited ${limitMs} ms in vain for ${what}`, { cause });
    }
    await sleep(pollMs);
  }
}

/** Waits until a URL answers with a status. Each try has a limit: one at a port that Docker has just published may never end. */
export async function waitForStatus(url: string, status: number, limitMs = 30_000): Promise<void> {
  const ask = async () => (await fetch(url, { signal: AbortSignal.timeout(2_000) })).status === status;
  await waitFor(`${status} from ${url}`, ask, limitMs);
}
