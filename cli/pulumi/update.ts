import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { stateDir } from "../host/paths";
import { say } from "../terminal/progress";
import { runPulumi } from "../terminal/run";
import { foldMachines } from "./machine-plan";

const progressIntervalMs = 5_000;

/** Installing packages on a slow machine changes nothing in the output for minutes. */
const repeatAfterMs = 60_000;

/** Pulumi's full output of the last update that ran without a terminal. */
export function updateLog(stack: string): string {
  return join(stateDir, `update-${stack}.log`);
}

/** Pulumi prints "@ updating...." concurrently with its rows, so a row sometimes continues that line. */
export function withoutProgressDots(printed: string): string {
  return printed.replace(/^@ [a-z ]+\.+/gm, "");
}

/** Matches " +  docker:index:Container ops100 created (1s)" and the resource's status message. */
const row = /^ *[+~-]{1,2} +\S+ (\S+) ([a-z ]+) \([\d.]+s\) ?(.*)$/gm;

/** Summarizes Pulumi's output as "31 done; ready: waiting for slaves". Empty before the first step. */
export function progressOf(printed: string): string {
  const matches = [...withoutProgressDots(printed).matchAll(row)];
  const rows = matches.map(([, name = "", state = "", text = ""]) => ({ name, state, text }));
  const isRunning = ({ state }: { state: string }) => /ing( |$)/.test(state);
  const done = rows.filter((each) => !isRunning(each));
  const waiting = rows.filter((each) => isRunning(each) && !done.some(({ name }) => name === each.name));
  // Warnings are repeated in the summary.
  const last = waiting.findLast(({ text }) => text !== "" && !text.startsWith("warning: "));
  return [...(done.length > 0 ? [`${done.length} done`] : []), ...(last ? [`${last.name}: ${last.text}`] : [])].join(
    "; ",
  );
}

/** Matches consecutive diagnostics such as "    slave-000: restart edge (domain)". */
const machineLines =
  /(?:^ {4}(?!error|warning)[\w /-]+: (?:add|remove|replace|reload|restart|drain|start|stop|adjust|update|may change)\b.* \(.+\)\n)+/gm;

function folded(block: string): string {
  const lines = foldMachines(block.split("\n").map((line) => line.trim()));
  return lines.map((line) => `    ${line}\n`).join("");
}

/** The summaries of a preview and an update: diagnostics, policies and counts. */
export function summaryOf(printed: string): string {
  return printed
    .split(/^(?=(?:Previewing|Updating|Destroying) )/m)
    .map((part) => part.slice(Math.max(0, part.search(/^(Diagnostics|Policies|Resources):/m))))
    .join("")
    .replace(machineLines, folded);
}

/** Runs an update. Without a terminal it prints occasional progress lines, and logs the full output to a file. */
export async function runUpdate(stack: string, args: readonly string[]): Promise<number> {
  const quietArgs = [...args, "--suppress-outputs"];
  if (process.stdout.isTTY) return runPulumi(quietArgs);
  const file = updateLog(stack);
  const log = openSync(file, "w", 0o600);
  let reported = { progress: "", atMs: Date.now() };
  const timer = setInterval(() => {
    const progress = progressOf(readFileSync(file, "utf8"));
    if (progress === reported.progress && Date.now() - reported.atMs < repeatAfterMs) return;
    say(`${stack}: ${progress || "still running"}`);
    reported = { progress, atMs: Date.now() };
  }, progressIntervalMs);
  const code = await runPulumi(quietArgs, log).finally(() => {
    clearInterval(timer);
    closeSync(log);
  });
  process.stdout.write(summaryOf(readFileSync(file, "utf8")));
  if (code !== 0) say(`${stack}: Pulumi's full output is in ${file}`);
  return code;
}
