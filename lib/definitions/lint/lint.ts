// Finds input that Marathon and Chronos accept, but that has no effect or cannot work. These are warnings, because
// definitions that deployed before must still deploy.

import { formatProblem, type Note } from "../problem";
import type { DefinitionFile } from "../read";
import { type Workload, workloadsIn } from "../workloads";
import { lintApp } from "./app";
import { dcosWarnings } from "./dcos";
import { lintJob } from "./job";
import { lintPod } from "./pod";

const linters: Record<Workload["kind"], (workload: Workload) => Note[]> = {
  app: lintApp,
  pod: lintPod,
  job: lintJob,
  group: () => [],
};

/**
 * @param all the workloads that are deployed together
 * @returns a function that lists the warnings for one workload. One with an invalid shape has none.
 */
export function linterFor(all: readonly Workload[]): (workload: Workload) => Note[] {
  const discovery = dcosWarnings(all);
  return (workload) => [...linters[workload.kind](workload), ...discovery(workload)];
}

/** All warnings about files that are deployed together, with file, line and field. */
export function warningsIn(files: readonly DefinitionFile[]): string[] {
  const workloads = files.flatMap(workloadsIn);
  const lint = linterFor(workloads);
  return [
    ...files.flatMap(({ file, warnings }) => warnings.map((warning) => formatProblem(file, warning))),
    ...workloads.flatMap((each) => lint(each).map(({ path, message }) => each.describe(path, message))),
  ];
}
