import type { Command } from "commander";
import { stepsOfRotation } from "../../operations/rotation/steps";
import { stackFile } from "../../stacks/configuration-error";
import { writtenSetting } from "../../stacks/file/setting";
import { withCluster } from "../cluster/cluster";
import { runningOutputs } from "../cluster/outputs";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { type Change, editSettings, environmentText } from "../config/edit";
import { exportState } from "../pulumi/deployment";
import { withStackLock } from "../pulumi/lock";
import { stackEnvironment } from "../pulumi/stack";
import { resealWorkloads } from "../rotation/old-key";
import { nextStep, rotationIn } from "../rotation/progress";
import { sealingKeysIn } from "../secrets/sealing-keys";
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
      return `step 2 of 3 is done: the new secrets are in use, and the old ones still work. Give users the new password, then run ${again} to revoke the old secrets. That restarts the apps whose secrets were sealed with the old key`;
    default:
      return "step 3 of 3 is done: only the new secrets work. Remove the old CA certificate from clients";
  }
}

async function rotate(stack: string): Promise<number> {
  // An invalid file is reported before it is changed.
  stackEnvironment(stack);
  await runningOutputs(stack);
  const state = await exportState(stack);
  const progress = rotationIn(state);
  if (!progress) throw new Error(`${stack} has no secrets yet. Run \`drover up ${stack}\` first.`);
  const step = nextStep(progress);
  // After the checks of `up`, so that a refused step restarts no app. The program may ignore the file's step.
  const beforeUpdate = async () => {
    if (step === progress.step || step % stepsOfRotation !== 0 || stackEnvironment(stack).rotation !== step) return;
    await withCluster(stack, (cluster) => resealWorkloads(cluster, sealingKeysIn(state) ?? ""));
  };
  const text = environmentText(stack);
  const undo = ["rotation", "sealingKeys"].map((key): Change => ({ path: [key], value: writtenSetting(text, [key]) }));
  await editSettings(stack, [{ path: ["rotation"], value: step }]);
  let hasBegun = true;
  const code = await up(stack, { check: false, beforeUpdate }).finally(async () => {
    hasBegun = rotationIn(await exportState(stack))?.step === step;
    // Otherwise the next `up` would take the step, or be refused.
    if (!hasBegun) await editSettings(stack, undo, { check: false });
  });
  if (code !== 0) {
    process.stderr.write(`To ${hasBegun ? "finish" : "retry"} this step, run: drover rotate ${stack}\n`);
    return code;
  }
  if (!hasBegun) {
    throw new Error(
      `nothing was rotated: the program of ${stack} ignores drover:rotation. Pass fromConfig() to its Cluster, or set \`rotation: ${step}\` in code and run \`drover up ${stack}\`.`,
    );
  }
  say(`${stack}: ${afterStep(stack, step)}`);
  say(`${stack}: commit ${stackFile(stack)}, which records this step`);
  return 0;
}
