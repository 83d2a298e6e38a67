import { rmSync } from "node:fs";
import { readIfExists } from "../cli/host/files";
import { withoutProgressDots } from "../cli/pulumi/update";

/** A line of Pulumi's log, and when it appeared. */
export interface LogLine {
  seconds: number;
  text: string;
}

/** Runs an update and times the lines of its log, which has durations but no timestamps. */
export async function timeUpdate(log: string, update: () => Promise<unknown>) {
  rmSync(log, { force: true });
  const lines: LogLine[] = [];
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  const read = () => {
    const added = (readIfExists(log) ?? "").split("\n").slice(lines.length, -1);
    lines.push(...added.map((text) => ({ seconds: elapsed(), text })));
  };
  const timer = setInterval(read, 500);
  await update().finally(() => clearInterval(timer));
  read();
  return { seconds: elapsed(), lines };
}

/** Matches " ++ docker:index:Container zk created replacement (1s)". */
const finishedStep = /^ *[+~-]{1,2} +\S*:(\S+) (\S+) ([a-z]+ed(?: [a-z]+)?) \(([\d.]+)s\)/;

/** A table of the finished steps by resource type and operation. Steps overlap, so their sum exceeds the duration. */
export function profileOf(lines: readonly LogLine[]): string[][] {
  const steps = lines.flatMap(({ seconds: end, text }) => {
    const [, type, name, operation, took] = finishedStep.exec(withoutProgressDots(text)) ?? [];
    return took ? [{ kind: `${type} ${operation}`, name, took: Number(took), start: end - Number(took), end }] : [];
  });
  steps.sort((a, b) => a.start - b.start);
  const format = (seconds: number) => `${seconds.toFixed(0)} s`;
  const rows = [...new Set(steps.map(({ kind }) => kind))].map((kind) => {
    const group = steps.filter((step) => step.kind === kind);
    const slowest = group.reduce((a, b) => (b.took > a.took ? b : a));
    return [
      kind,
      String(group.length),
      format(Math.min(...group.map(({ start }) => start))),
      format(Math.max(...group.map(({ end }) => end))),
      format(group.reduce((sum, { took }) => sum + took, 0)),
      `${slowest.name}, ${format(slowest.took)}`,
    ];
  });
  return [["steps", "count", "from", "until", "sum", "slowest"], ...rows];
}
