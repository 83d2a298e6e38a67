import { coloured } from "./colour";

/** One thing that was looked at. */
export interface Finding {
  what: string;
  ok: boolean;
  /** What was found, and what to do when it is not enough. */
  text: string;
}

/**
 * Findings as lines, those that are not well marked.
 * @param width of the first column; by default that of its longest word
 */
export function renderFindings(
  findings: readonly Finding[],
  width = Math.max(...findings.map(({ what }) => what.length)),
): string {
  const mark = (ok: boolean) => (ok ? coloured("green", "ok ") : coloured("red", "NO "));
  return findings.map(({ what, ok, text }) => `  ${mark(ok)} ${what.padEnd(width)}  ${text}\n`).join("");
}
