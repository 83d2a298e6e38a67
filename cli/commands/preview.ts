import { resolve } from "node:path";
import type { Command } from "commander";
import { dataLossMessage, describeLoss } from "../../operations/data/losses";
import { allowsDeleting, type DataName } from "../../stacks/delete-data";
import { environmentArgument, examples, exitCodes, exitsWith } from "../command-line";
import { accountOf } from "../init/clouds";
import { renderCost } from "../init/report";
import { dataAtRisk } from "../pulumi/data-at-risk";
import { withDeleteData } from "../pulumi/delete-data";
import { loadStack } from "../pulumi/load-stack";
import { withMachinePlan } from "../pulumi/machine-plan";
import { readProgramSettings, withScratchStack } from "../pulumi/preview";
import { machineToReplace, replaceArgs } from "../pulumi/replacement";
import { configFile, stackEnvironment } from "../pulumi/stack";
import { policyPack } from "../pulumi/update-args";
import { setUpPreview, setUpPulumi } from "../setup";
import { say } from "../terminal/progress";
import { runPulumi } from "../terminal/run";
import { deleteDataOption } from "./up";

interface PreviewOptions {
  diff?: boolean;
  expectNoChanges?: boolean;
  policyPack?: readonly string[];
  deleteData?: readonly DataName[];
}

export function addPreview(drover: Command): void {
  drover
    .command("preview")
    .description(
      "Show what `drover up` would change, the policy results and the estimated cost. Exits with 1 if a mandatory policy fails, or if data would be deleted without permission.",
    )
    .addArgument(environmentArgument())
    .option("--diff", "show the changed properties")
    .option("--expect-no-changes", "also exit with 1 if anything would change")
    .option("--policy-pack <path>", "an additional policy pack (repeatable)", (path, all: string[] = []) => [
      ...all,
      resolve(path),
    ])
    .addOption(deleteDataOption())
    .addHelpText("after", examples("preview", "preview -e prod --diff"))
    .action(exitsWith(preview));
}

async function preview(stack: string, options: PreviewOptions): Promise<number> {
  // Pulumi would erase the misplaced keys of a damaged file.
  stackEnvironment(stack);
  await setUpPulumi();
  const state = await loadStack(stack);
  await readProgramSettings(stack, state);
  const environment = stackEnvironment(stack);
  await setUpPreview(environment);
  const replaced = state && machineToReplace(stack, state);
  const named = options.deleteData ?? [];
  const losses = state ? await dataAtRisk(environment, state, replaceArgs(replaced), named) : [];
  const args = [
    ...["preview", "--stack", stack, "--suppress-outputs", ...replaceArgs(replaced)],
    ...[policyPack, ...(options.policyPack ?? [])].map((pack) => `--policy-pack=${pack}`),
    ...(options.diff ? ["--diff"] : []),
    ...(options.expectNoChanges ? ["--expect-no-changes"] : []),
  ];
  // With permission for every loss, the provider lets the preview finish and show all changes.
  const names = [...named, ...losses.map(({ name }) => name)];
  const run = () => withDeleteData(stack, configFile(stack), names, (more) => runPulumi([...args, ...more]));
  if (!state) say(`${stack}: the cluster does not exist yet`);
  const { code, plan } = await withMachinePlan(() => (state ? run() : withScratchStack(stack, run)));
  process.stdout.write(plan);

  const isBilled = (accountOf(environment)?.billed(environment).length ?? 0) > 0;
  process.stdout.write(isBilled ? renderCost(environment) : "Estimated cost: none; no cloud resources are billed.\n");
  const permission = { ...environment.policy, deleteData: [...environment.policy.deleteData, ...named] };
  if (losses.some(({ name }) => !allowsDeleting(permission, name))) throw new Error(dataLossMessage(stack, losses));
  if (losses.length > 0)
    process.stdout.write(`This update permanently deletes:\n${losses.map(describeLoss).join("\n")}\n`);
  return code === 0 ? 0 : exitCodes.failed;
}
