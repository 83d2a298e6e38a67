type Unit = "s" | "ms" | "MB" | "times" | "requests";

/** Decimal places. */
const digits: Readonly<Record<Unit, number>> = { s: 1, ms: 1, MB: 0, times: 2, requests: 0 };

/** One row of the result. */
export interface Measured {
  what: string;
  unit: Unit;
  drover: number;
  /** The same measurement for plain.sh, if it has one. */
  plain?: number;
  /** The target: the highest acceptable value of `drover`. */
  limit?: number;
}

/** True when a target is missed or could not be measured. */
export function missesTarget({ drover, limit }: Measured): boolean {
  return limit !== undefined && !(drover <= limit);
}

/** The result as a Markdown table. */
export function renderTable(rows: readonly Measured[]): string {
  const number = (value: number | undefined, unit: Unit) =>
    value === undefined ? "" : `${value.toFixed(digits[unit])} ${unit}`;
  const cells = rows.map((row) => [
    row.what,
    number(row.drover, row.unit),
    number(row.plain, row.unit),
    row.plain === undefined ? "" : (row.drover / row.plain).toFixed(2),
    row.limit === undefined ? "" : `${missesTarget(row) ? "MISSED" : "met"}, ${number(row.limit, row.unit)}`,
  ]);
  return markdownTable(["", "drover", "plain script", "ratio", "target"], cells);
}

export function markdownTable(head: readonly string[], cells: readonly (readonly string[])[]): string {
  const widths = head.map((title, column) => Math.max(title.length, ...cells.map((row) => row[column]?.length ?? 0)));
  const line = (row: readonly string[]) => `| ${row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(" | ")} |\n`;
  return [line(head), line(widths.map((width) => "-".repeat(width))), ...cells.map(line)].join("");
}
