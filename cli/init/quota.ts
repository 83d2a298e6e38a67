import type { Finding } from "../terminal/format";

/**
 * Compares a quota with the demand. A negative limit means unlimited.
 * @param raise explains how to raise the limit to a value
 */
export function quota(
  what: string,
  needed: number,
  used: number,
  limit: number,
  raise: (to: number) => string,
): Finding {
  const free = limit < 0 ? Number.POSITIVE_INFINITY : limit - used;
  const ok = needed <= free;
  const shown = limit < 0 ? "no limit" : `${Math.max(0, free)} of ${limit} free`;
  return { what, ok, text: `${needed} needed, ${shown}${ok ? "" : `: choose less, or ${raise(used + needed)}`}` };
}
