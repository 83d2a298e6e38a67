import { markdownTable } from "../table";
import { median } from "../timing";

interface Row {
  what: string;
  unit: "s" | "MB";
  /** The highest acceptable ratio of the candidate to the baseline. */
  target: number;
  /** Rows of one group are measured together. */
  group: Group;
}

/** In the order of their measurement. Building the images deletes the built ones, so it is last. */
export const groups = ["cluster", "unit", "test", "images"] as const;
export type Group = (typeof groups)[number];

export const rows = {
  up: { what: "`up` with built images", unit: "s", target: 0.65, group: "cluster" },
  "up-unchanged": { what: "`up` with nothing to do", unit: "s", target: 0.5, group: "cluster" },
  preview: { what: "`preview`", unit: "s", target: 0.5, group: "cluster" },
  down: { what: "`down`", unit: "s", target: 0.4, group: "cluster" },
  "add-slave": { what: "Add one slave", unit: "s", target: 0.6, group: "cluster" },
  status: { what: "`status`", unit: "s", target: 0.5, group: "cluster" },
  apps: { what: "`apps`", unit: "s", target: 0.5, group: "cluster" },
  logs: { what: "`logs`", unit: "s", target: 0.5, group: "cluster" },
  "start-1": { what: "Start 1 command task", unit: "s", target: 1.15, group: "cluster" },
  "start-20": { what: "Start 20 command tasks", unit: "s", target: 1.15, group: "cluster" },
  "start-100": { what: "Start 100 command tasks", unit: "s", target: 1.15, group: "cluster" },
  images: { what: "Building the images in a first `up`", unit: "s", target: 0.6, group: "images" },
  memory: { what: "Memory of the idle cluster", unit: "MB", target: 0.75, group: "cluster" },
  test: { what: "`npm test` with built images", unit: "s", target: 0.5, group: "test" },
  unit: { what: "Unit tests", unit: "s", target: 0.4, group: "unit" },
} as const satisfies Record<string, Row>;

export type RowName = keyof typeof rows;

const rowNames = Object.keys(rows) as RowName[];

/** @param list rows and groups, separated by commas. Default: all. @throws Error for an unknown name */
export function selectRows(list?: string): RowName[] {
  if (list === undefined) return rowNames;
  const [wanted, known] = [list.split(","), new Set<string>([...rowNames, ...groups])];
  const unknown = wanted.find((name) => !known.has(name));
  if (unknown !== undefined) throw new Error(`unknown row "${unknown}": --rows takes ${[...known].join(", ")}`);
  return rowNames.filter((name) => wanted.includes(name) || wanted.includes(rows[name].group));
}

/** One version of Drover, and its figure for each row in each round. */
export interface Side {
  name: string;
  figures: Partial<Record<RowName, number[]>>;
}

export function formatFigure(row: RowName, value: number): string {
  const digits = value < 10 ? 2 : value < 100 ? 1 : 0;
  return `${value.toFixed(digits)} ${rows[row].unit}`;
}

/** The medians side by side. A row that lacks a round on either side has failed. */
export function comparison(
  selected: readonly RowName[],
  sides: readonly [baseline: Side, candidate: Side],
  rounds: number,
): { table: string; isMet: boolean } {
  const lines = selected.map((row) => {
    const { what, target } = rows[row];
    const medians = sides.map(({ figures }) => (figures[row]?.length === rounds ? median(figures[row]) : undefined));
    const shown = medians.map((value) => (value === undefined ? "" : formatFigure(row, value)));
    const [before, after] = medians;
    if (before === undefined || after === undefined) return [what, ...shown, "", String(target), "NOT MEASURED"];
    const ratio = after / before;
    return [what, ...shown, ratio.toFixed(2), String(target), ratio <= target ? "met" : "MISSED"];
  });
  return {
    table: markdownTable(["", ...sides.map(({ name }) => name), "ratio", "target", "verdict"], lines),
    isMet: lines.every((line) => line.at(-1) === "met"),
  };
}
