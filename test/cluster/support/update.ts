import { readFileSync } from "node:fs";
import { withoutProgressDots } from "../../../cli/pulumi/update";
import { type CommandResult, succeeded } from "./cli";

/** " +-  docker:index:Container zookeeper-ops100 replaced (3s)" */
const done = /^ *[+~-]{1,2} +(?:docker:index|pulumi:providers):(\w+) (\S+) ([a-z ]+) \(/gm;

/** An update's changes to Docker resources and providers, such as `updated Container zookeeper-ops100`. */
export function changesIn(output: string): string[] {
  return [...withoutProgressDots(output).matchAll(done)]
    .map(([, type, name, what]) => `${what} ${type} ${name}`)
    .filter((change) => !/^\w+ing /.test(change))
    .sort();
}

/**
 * Waits for an update to succeed, and logs what it replaced.
 * @param log the file with Pulumi's output, if it is not in the command's output
 */
export async function updated(
  what: string,
  running: Promise<CommandResult>,
  log?: string,
): Promise<CommandResult & { changes: string[] }> {
  const ran = await succeeded(running);
  const changes = changesIn(log ? readFileSync(log, "utf8") : ran.output);
  const replaced = changes.filter((change) => /^(replaced|created replacement|deleted original) /.test(change));
  console.log(`${what}: ${ran.seconds.toFixed(1)} s, replaced: ${replaced.join(", ") || "nothing"}`);
  return { ...ran, changes };
}
