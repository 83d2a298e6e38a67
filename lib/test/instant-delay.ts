import { vi } from "vitest";

/**
 * Replaces `node:timers/promises`: a delay advances the date instead of waiting, so a deadline expires after the same
 * number of polls on any machine.
 * @example
 * vi.mock("node:timers/promises", () => import("@drover/lib/test/instant-delay"));
 */
export async function setTimeout(ms: number): Promise<void> {
  vi.setSystemTime(Date.now() + ms);
}
