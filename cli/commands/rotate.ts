import type { Command } from "commander";
import { stepsOfRotation } from "../../operations/rotation/steps";
import { runningOutputs } from "../cluster/outputs";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { exportState } from "../pulumi/deployment";
import { withStackLock } from "../pulumi/lock";
import { pulumi, stackEnvironment } from "../pulumi/stack";
import { assertRotationStepIsSafe } from "../rotation/check-step";
import { nextStep, rotationIn } from "../rotation/progress";
import { say } from "../terminal/progress";
import { up } from "./up";

export function addRotate(drover: Command): void {
  drover
    .command("rotate")
    .description(
      "Change the cluster's authority, certificates, keys and passwords, one of three steps a run: accept new ones, use them, refuse the old ones. A step that was cut off is finished instead.",
    )
    .addArgument(environmentArgument())
    .addHelpText("after", examples("rotate", "rotate prod"))
    .action(exitsWith((stack: string) => withStackLock(stack, () => rotate(stack))));
}

/** What is so after a step, and what a user has to do before the next. */
function afterStep(stack: string, step: number): string {
  const again = `\`drover rotate ${stack}\``;
  switch (step % stepsOfRotation) {
    case 1:
      return `step 1 of 3 is done: new secrets are accepted. Give clients both authorities (\`pulumi stack output caCertificate -s ${stack}\`); then ${again} puts the new ones to use`;
    case 2:
      return `step 2 of 3 is done: the new secrets are in use, and the old ones still work. Give users the new password; then ${again} ends the old ones`;
    default:
      return "step 3 of 3 is done: only the new secrets work. Have clients forget the old authority";
  }
}

async function rotate(stack: string): Promise<number> {
  // `pulumi config set` would erase the misplaced keys of a damaged file, and so make it look valid.
  stackEnvironment(stack);
  await runningOutputs(stack);
  const state = await exportState(stack);
  const progress = rotationIn(state);
  if (!progress) throw new Error(`${stack} has no secrets yet; \`npm run up -- ${stack}\` makes them`);
  const step = nextStep(progress);
  // Before the file is changed: with a step in it that is refused, every `up` would be.
  await assertRotationStepIsSafe(stack, step, state);
  await pulumi(["config", "set", "drover:rotation", String(step), "-s", stack]);
  const code = await up(stack, { check: false });
  if (code === 0) say(`${stack}: ${afterStep(stack, step)}`);
  return code;
}
