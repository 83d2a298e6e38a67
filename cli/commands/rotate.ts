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
      "Rotate the cluster's CA, certificates, keys and passwords. Each run takes one of three steps: accept the new secrets, use them, revoke the old ones. An interrupted step is finished first.",
    )
    .addArgument(environmentArgument())
    .addHelpText("after", examples("rotate", "rotate prod"))
    .action(exitsWith((stack: string) => withStackLock(stack, () => rotate(stack))));
}

/** The result of a step, and what the user must do before the next one. */
function afterStep(stack: string, step: number): string {
  const again = `\`drover rotate ${stack}\``;
  switch (step % stepsOfRotation) {
    case 1:
      return `step 1 of 3 is done: new secrets are accepted. Give clients both CA certificates (\`pulumi stack output caCertificate -s ${stack}\`), then run ${again} to use the new secrets`;
    case 2:
      return `step 2 of 3 is done: the new secrets are in use, and the old ones still work. Give users the new password, then run ${again} to revoke the old secrets`;
    default:
      return "step 3 of 3 is done: only the new secrets work. Remove the old CA certificate from clients";
  }
}

async function rotate(stack: string): Promise<number> {
  // `pulumi config set` would erase the misplaced keys of a damaged file, and so make it look valid.
  stackEnvironment(stack);
  await runningOutputs(stack);
  const state = await exportState(stack);
  const progress = rotationIn(state);
  if (!progress) throw new Error(`${stack} has no secrets yet. Run \`drover up ${stack}\` first.`);
  const step = nextStep(progress);
  // Checked before the file is changed, because a rejected step in the file would block every `up`.
  await assertRotationStepIsSafe(stack, step, state);
  await pulumi(["config", "set", "drover:rotation", String(step), "-s", stack]);
  const code = await up(stack, { check: false });
  if (code !== 0) return code;
  if (rotationIn(await exportState(stack))?.step !== step) {
    throw new Error(
      `nothing was rotated: the program of ${stack} ignores drover:rotation. Pass fromConfig() to its Cluster, or set \`rotation: ${step}\` in code and run \`drover up ${stack}\`.`,
    );
  }
  say(`${stack}: ${afterStep(stack, step)}`);
  return 0;
}
