import { inspect } from "node:util";

/** Colors text if standard output is a terminal with colors. Node.js honors NO_COLOR. */
export function colorize(color: "green" | "yellow" | "red", text: string): string {
  if (!process.stdout.isTTY || !process.stdout.hasColors()) return text;
  const [begin, end] = inspect.colors[color] ?? [];
  return `\x1b[${begin}m${text}\x1b[${end}m`;
}

/** Aligns rows in columns. */
export function renderTable(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const line = (row: readonly string[]) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ");
  return rows.map((row) => `${line(row).trimEnd()}\n`).join("");
}

/** The result of one check. */
export interface Finding {
  what: string;
  ok: boolean;
  /** The check passed, but something needs attention. */
  isWarning?: boolean;
  /** The details, and the remedy if the check failed. */
  text: string;
}

/** One line for each finding. @param width of the first column */
export function renderFindings(
  findings: readonly Finding[],
  width = Math.max(...findings.map(({ what }) => what.length)),
): string {
  const mark = ({ ok, isWarning }: Finding): string => {
    if (!ok) return colorize("red", "NO ");
    return isWarning ? colorize("yellow", "!  ") : colorize("green", "ok ");
  };
  return findings.map((each) => `  ${mark(each)} ${each.what.padEnd(width)}  ${each.text}\n`).join("");
}
