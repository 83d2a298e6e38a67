import { relative } from "node:path";
import { root } from "../host/paths";

/** The fields of vitest's JSON report that are read here. */
export interface Report {
  testResults: {
    name: string;
    status: string;
    message: string;
    assertionResults: { fullName: string; status: string; failureMessages: string[] }[];
  }[];
}

/** The outcome of one phase of `drover test`. */
export interface Result {
  passed: number;
  skipped: number;
  /** A line for each failure. */
  failures: string[];
}

/** The result of a phase that could not run. */
export const failed = (reason: string): Result => ({ passed: 0, skipped: 0, failures: [reason] });

/** A line for each test that failed, and for each file that failed outside its tests. */
function failuresOf({ testResults }: Report): string[] {
  return testResults.flatMap(({ name, status, message, assertionResults }) => {
    const file = relative(root, name);
    const tests = assertionResults.filter((test) => test.status === "failed");
    if (tests.length === 0) return status === "failed" ? [`${file}: ${message}`] : [];
    return tests.map(({ fullName, failureMessages }) => `${file}: ${fullName}: ${failureMessages[0]?.split("\n")[0]}`);
  });
}

export function resultOf(report: Report): Result {
  const statuses = report.testResults.flatMap(({ assertionResults }) => assertionResults.map(({ status }) => status));
  return {
    passed: statuses.filter((status) => status === "passed").length,
    skipped: statuses.filter((status) => status !== "passed" && status !== "failed").length,
    failures: failuresOf(report),
  };
}

/** "12 passed, 0 failed", followed by the number of skipped tests if there are any. */
export function counts(results: readonly Result[]): string {
  const sum = (count: (result: Result) => number) => results.reduce((total, result) => total + count(result), 0);
  const ran = `${sum(({ passed }) => passed)} passed, ${sum(({ failures }) => failures.length)} failed`;
  const skipped = sum((result) => result.skipped);
  return skipped === 0 ? ran : `${ran}, ${skipped} skipped`;
}
