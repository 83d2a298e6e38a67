import type { Finding } from "../terminal/format";

/**
 * A quota against what is needed of it; a limit below 0 means that there is none.
 * @param raise who makes the limit that large, and by which command or page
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
