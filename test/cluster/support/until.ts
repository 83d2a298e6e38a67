import { poll } from "@drover/lib/poll";

/**
 * Polls `check` until it returns a value instead of throwing or returning undefined.
 * @param what completes "waited for …" in the timeout error, which also quotes the last failure
 */
export async function until<T>(what: string, timeoutSeconds: number, check: () => Promise<T | undefined>): Promise<T> {
  let lastFailure = "none";
  const attempt = async () => {
    try {
      const value = await check();
      return value === undefined ? undefined : { value };
    } catch (error) {
      lastFailure = (error as Error).message;
      return undefined;
    }
  };
  const result = await poll(attempt, { timeoutMs: timeoutSeconds * 1000, intervalMs: 200 });
  if (!result) throw new Error(`waited ${timeoutSeconds} s for ${what}; last failure: ${lastFailure}`);
  return result.value;
}

/** For checks in {@link until}: throws the observed value unless the condition holds. */
export function ensure(condition: boolean, observed: unknown): void {
  if (!condition) throw new Error(typeof observed === "string" ? observed : JSON.stringify(observed));
}
