import { setTimeout as delay } from "node:timers/promises";

export interface PollOptions {
  /** No attempt starts later than this. There is always a first attempt, and a running one is not interrupted. */
  timeoutMs: number;
  /** The pause between two attempts. */
  intervalMs: number;
  /** Aborting rejects the call. */
  signal?: AbortSignal;
}

type Pending = undefined | false;

/**
 * Calls `check` until it returns something other than `undefined` or `false`. An error from `check` ends the polling.
 * @returns the result of `check`, or `undefined` on timeout
 */
export async function poll<T>(
  check: () => T | Pending | Promise<T | Pending>,
  { timeoutMs, intervalMs, signal }: PollOptions,
): Promise<T | undefined> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    signal?.throwIfAborted();
    const result = await check();
    if (result !== undefined && result !== false) return result;
    const remainingMs = deadline - Date.now();
    if (remainingMs <= 0) return undefined;
    await delay(Math.min(intervalMs, remainingMs), undefined, { signal });
  }
}

/**
 * Calls `action` until it succeeds.
 * @param options.retryIf which errors to retry. Default: all.
 * @throws the last error on timeout, or the first one that `retryIf` rejects
 */
export async function retry<T>(
  action: () => T | Promise<T>,
  { retryIf = () => true, ...options }: PollOptions & { retryIf?: (error: Error) => boolean },
): Promise<T> {
  let lastError: unknown;
  const success = await poll(async () => {
    try {
      return { value: await action() };
    } catch (error) {
      if (!retryIf(error as Error)) throw error;
      lastError = error;
      return undefined;
    }
  }, options);
  if (!success) throw lastError;
  return success.value;
}

/** Rejects with `error` unless `work` settles in time. It does not stop the work. */
export function withDeadline<T>(work: Promise<T>, timeoutMs: number, error: Error): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(reject, timeoutMs, error);
    work.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
}

/** Rejects with the signal's reason when it is aborted, even if `work` ignores the signal. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener("abort", abort, { once: true });
    work.finally(() => signal.removeEventListener("abort", abort)).then(resolve, reject);
  });
}
