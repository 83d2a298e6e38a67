import { readFileSync, rmSync } from "node:fs";
import { updateLog } from "../../../cli/pulumi/update";
import { RunningCommand } from "../../cluster/support/cli";
import { until } from "../../cluster/support/until";

const timeoutSeconds = 600;

/** Starts a `drover` command, and kills it once the stack's update log matches a pattern. */
export async function killAt(pattern: RegExp, stack: string, command = ["up", stack]): Promise<void> {
  rmSync(updateLog(stack), { force: true });
  const started = new RunningCommand("./drover", command, { timeoutSeconds });
  let hasExited = false;
  const ended = started.ended.finally(() => {
    hasExited = true;
  });
  const isLogged = () => pattern.test(readFileSync(updateLog(stack), "utf8"));
  await until(`${pattern}`, timeoutSeconds, async () => hasExited || isLogged() || undefined);
  if (hasExited) throw new Error(`the command exited before logging ${pattern}:\n${(await ended).output}`);
  started.kill();
  await ended;
}
