import { readFileSync, rmSync } from "node:fs";
import { updateLog } from "../../../cli/pulumi/update";
import { RunningCommand } from "../../cluster/support/cli";
import { until } from "../../cluster/support/until";

const timeoutSeconds = 600;

/** Starts a command of `drover`, and kills it once its update of a stack has said something. */
export async function killedAt(words: RegExp, stack: string, command = ["up", stack]): Promise<void> {
  rmSync(updateLog(stack), { force: true });
  const started = new RunningCommand("./drover", command, { timeoutSeconds });
  let isOver = false;
  const ended = started.ended.finally(() => {
    isOver = true;
  });
  const hasSaidIt = () => words.test(readFileSync(updateLog(stack), "utf8"));
  await until(`${words}`, timeoutSeconds, async () => isOver || hasSaidIt() || undefined);
  if (isOver) throw new Error(`it has ended before ${words}:\n${(await ended).output}`);
  started.kill();
  await ended;
}
