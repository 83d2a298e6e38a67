import { poll, withDeadline } from "../poll";

/**
 * Polls until `check` returns something other than undefined or false. Errors are retried.
 * A check that hangs counts as an error after `timeoutMs`.
 * @throws Error on timeout, with the last error as its cause
 */
export async function waitFor<T>(
  what: string,
  check: () => T | undefined | false | Promise<T | undefined | false>,
  timeoutMs = 30_000,
  intervalMs = 50,
): Promise<T> {
  let cause: unknown;
  const attempt = async () => {
    try {
      return await withDeadline(Promise.resolve(check()), timeoutMs, new Error("the check did not return"));
    } catch (error) {
      cause = error;
      return undefined;
    }
  };
  const result = await poll<T>(attempt, { timeoutMs, intervalMs });
  if (result === undefined) throw new Error(`timed out after ${timeoutMs} ms waiting for ${what}`, { cause });
  return result;
}

/** Waits until a URL returns a status. Each request has a timeout, because a newly published Docker port can hang. */
export async function waitForStatus(url: string, status: number, timeoutMs = 30_000): Promise<void> {
  const check = async () => (await fetch(url, { signal: AbortSignal.timeout(2_000) })).status === status;
  await waitFor(`${status} from ${url}`, check, timeoutMs);
}
