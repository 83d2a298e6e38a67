import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { stateDir } from "../host/paths";
import { say } from "../terminal/progress";
import { runPulumi } from "../terminal/run";

/** Time between two lines that say how far an update is. */
const newsMs = 5_000;

/** Where all is told of the last update of a stack that nobody watched in a terminal. */
export function updateLog(stack: string): string {
  return join(stateDir, `update-${stack}.log`);
}

/** " +  docker:index:Container ops100 created (1s)", with what a resource says of itself while it is made behind it. */
const row = /^ *[+~-]{1,2} +\S+ (\S+) ([a-z ]+) \([\d.]+s\) ?(.*)$/gm;

/** How far an update is, by what Pulumi has printed: "31 done; ready: waiting for slaves". Empty before the first step. */
export function progressOf(printed: string): string {
  const rows = [...printed.matchAll(row)].map(([, name = "", state = "", text = ""]) => ({ name, state, text }));
  const isUnderWay = ({ state }: { state: string }) => /ing( |$)/.test(state);
  const done = rows.filter((each) => !isUnderWay(each));
  const waiting = rows.filter((each) => isUnderWay(each) && !done.some(({ name }) => name === each.name));
  // Warnings come again at the end.
  const last = waiting.findLast(({ text }) => text !== "" && !text.startsWith("warning: "));
  return [...(done.length > 0 ? [`${done.length} done`] : []), ...(last ? [`${last.name}: ${last.text}`] : [])].join(
    "; ",
  );
}

/** What Pulumi tells at the end of a preview and of an update: problems, policies, counts. */
export function summaryOf(printed: string): string {
  return printed
    .split(/^(?=(?:Previewing|Updating|Destroying) )/m)
    .map((part) => part.slice(Math.max(0, part.search(/^(Diagnostics|Policies|Resources):/m))))
    .join("");
}

/** Has Pulumi change a stack: live in a terminal, elsewhere with a line now and then, and all of it in a file. */
export async function runUpdate(stack: string, args: readonly string[]): Promise<number> {
  const quietArgs = [...args, "--suppress-outputs"];
  if (process.stdout.isTTY) return runPulumi(quietArgs);
  const file = updateLog(stack);
  const log = openSync(file, "w", 0o600);
  let told = "";
  const news = setInterval(() => {
    const progress = progressOf(readFileSync(file, "utf8"));
    if (progress !== told) say(`${stack}: ${progress}`);
    told = progress;
  }, newsMs);
  const code = await runPulumi(quietArgs, log).finally(() => {
    clearInterval(news);
    closeSync(log);
  });
  process.stdout.write(summaryOf(readFileSync(file, "utf8")));
  if (code !== 0) say(`${stack}: all that Pulumi said is in ${file}`);
  return code;
}
