import type { Reporter, TestCase } from "vitest/node";
import { computer } from "../../../bench/computer";

/** The impact of a fault. */
export interface Cost {
  /** From the end of the fault until the cluster is healthy. */
  recoverySeconds: number;
  /** The longest interval between the job's runs after recovery, if it was watched. */
  jobIntervalSeconds?: number;
  /** For Mesos, Marathon and Chronos. */
  leaderlessSeconds: number[];
  /** For each of `leaderlessSeconds`. */
  targetSeconds: number;
  pages: { requests: number; failed: number; slowestMs: number };
  rows: number;
}

declare module "vitest" {
  interface TaskMeta {
    cost?: Cost;
  }
}

const columns = ["Fault", "Recovery (s)", "Without leader (s)", "Failed requests", "Slowest (s)", "Rows written"];

/** The job runs every 5 s, so an interval this long means that a run was skipped. */
const skippedRunSeconds = 9;

function cells(cost: Cost): string[] {
  const { recoverySeconds, jobIntervalSeconds = 0, leaderlessSeconds, targetSeconds, pages, rows } = cost;
  const missed = leaderlessSeconds.some((seconds) => seconds >= targetSeconds);
  return [
    `${recoverySeconds.toFixed(0)}${jobIntervalSeconds > skippedRunSeconds ? " (the job then skipped a run)" : ""}`,
    `${leaderlessSeconds.map(Math.round).join(", ")}${missed ? ` (missed target: ${targetSeconds})` : ""}`,
    `${pages.failed} of ${pages.requests}`,
    (pages.slowestMs / 1000).toFixed(1),
    String(rows),
  ];
}

/** Prints each fault's impact as a Markdown table at the end of the run. */
export default class Report implements Reporter {
  private readonly rows: string[][] = [];

  onTestCaseResult(test: TestCase): void {
    const { cost } = test.meta();
    if (cost) this.rows.push([test.fullName, ...cells(cost)]);
  }

  onTestRunEnd(): void {
    if (this.rows.length === 0) return;
    const lines = [columns, columns.map(() => "---"), ...this.rows].map((row) => `| ${row.join(" | ")} |\n`);
    process.stdout.write(`\n${computer()}\n\n${lines.join("")}`);
  }
}
