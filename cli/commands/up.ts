import { resolve } from "node:path";
import { type Command, InvalidArgumentError, Option } from "commander";
import { checkDefinitions, checkDefinitionsInCluster } from "../../components/apps/check-definitions";
import { localPorts } from "../../components/clouds/docker/names";
import { keyFile } from "../../components/machines/ssh-options";
import { cloudFacts } from "../../stacks/clouds";
import { type DataName, dataNameForms, isDataName } from "../../stacks/delete-data";
import type { Environment } from "../../stacks/environment";
import { createRepositoryFolder, handOverState } from "../backup/state";
import { coreTargets } from "../cluster/ssh-targets";
import { environmentArgument, examples, exitCodes, exitsWith } from "../command-line";
import { root } from "../host/paths";
import { appArmorHintHere, checkPlatform } from "../host/platform";
import { checkFreeDisk, checkPorts, checkPrivateFiles } from "../host/preflight";
import { checkSubnet } from "../host/subnet";
import { checkAccount } from "../init/check-account";
import { confirmDeletion } from "../pulumi/confirm-deletion";
import { assertNoConflictingCluster } from "../pulumi/conflicts";
import { dataAtRisk } from "../pulumi/data-at-risk";
import { withDeleteData } from "../pulumi/delete-data";
import { hasChangedSince } from "../pulumi/deployment";
import { removeStaleLocks } from "../pulumi/file-backend";
import { createStack, loadStack, removeUnusedStack } from "../pulumi/load-stack";
import { withStackLock } from "../pulumi/lock";
import { hasCustomProgram, readProgramSettings } from "../pulumi/preview";
import { isProvisioned, machineIn, repairBeforeUpdate } from "../pulumi/recovery";
import { forgetReplacement, machineToReplace, replaceArgs } from "../pulumi/replacement";
import { configFile, outputs, stackEnvironment } from "../pulumi/stack";
import { nameOf, outputsIn } from "../pulumi/state";
import { runUpdate } from "../pulumi/update";
import { updateArgs } from "../pulumi/update-args";
import { assertNotRecovering } from "../recover/journal";
import { assertRotationStepIsSafe, retireSealingKey } from "../rotation/check-step";
import { setUpImages, setUpKernel, setUpPulumi, setUpTools } from "../setup";
import { checkAfterUpdate } from "../status/load-balancer";
import { renderClusterSummary } from "../status/summary";
import { say } from "../terminal/progress";

export function addUp(drover: Command): void {
  drover
    .command("up")
    .description(
      "Create a cluster, or update it to match its environment file. Installs missing tools and builds missing images first.",
    )
    .addArgument(environmentArgument())
    .option("--no-check", "skip the check of the cloud account before the first update")
    .addOption(deleteDataOption())
    .addHelpText("after", examples("up", "up ci", "up prod --delete-data volume:pgdata"))
    .action(exitsWith(up));
}

export function deleteDataOption(
  description = "allow deleting this data, such as volume:pgdata or app:/db (repeatable)",
): Option {
  return new Option("--delete-data <name>", description).argParser((text, names: readonly DataName[] = []) => {
    if (isDataName(text)) return [...names, text];
    throw new InvalidArgumentError(`it must be ${dataNameForms}`);
  });
}

export interface UpOptions {
  /** Check the cloud account before the first update. */
  check: boolean;
  /** Data that may be deleted without asking, in addition to drover:policy.deleteData. */
  deleteData?: readonly DataName[];
  /** Refuse to delete other data, instead of asking. */
  neverAsk?: boolean;
  /** On Docker, replace the load balancer, which otherwise keeps its image. */
  replacesLoadBalancer?: boolean;
  /** Runs last before the update; an error stops it. */
  beforeUpdate?: () => Promise<void>;
}

/** Creates or updates a cluster. @returns the exit code */
export function up(stack: string, options: UpOptions): Promise<number> {
  return withStackLock(stack, () => update(stack, options));
}

function checkedEnvironment(stack: string): Environment {
  const environment = stackEnvironment(stack);
  // The condition avoids loading Marathon's validation.
  if (Object.keys(environment.apps).length > 0) checkDefinitions(environment);
  return environment;
}

/** Runs checks at once, but reports the first in the list that fails: a conflicting cluster also takes the ports. */
async function allInOrder(checks: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(checks)) if (result.status === "rejected") throw result.reason;
}

async function update(stack: string, options: UpOptions): Promise<number> {
  const { check, deleteData = [], neverAsk, replacesLoadBalancer, beforeUpdate } = options;
  // An invalid file is reported before anything is installed.
  const inFile = checkedEnvironment(stack);
  // A program of the user's may choose another cloud than the file.
  const isSurelyLocal = cloudFacts(inFile).isSingleHost === true && !hasCustomProgram();
  checkPlatform(isSurelyLocal);
  checkFreeDisk(isSurelyLocal);
  await setUpPulumi();
  checkPrivateFiles(resolve(root, keyFile(stack)));
  const found = await loadStack(stack);
  const [exists, state] = [found !== undefined, found ?? {}];
  assertNotRecovering(stack, state);
  await readProgramSettings(stack, found);
  const environment = checkedEnvironment(stack);
  if (Object.keys(environment.apps).length > 0) {
    const recorded = outputsIn(state);
    await checkDefinitionsInCluster(environment, recorded.ssh && recorded.machines ? coreTargets(stack, recorded) : []);
  }
  const isLocal = cloudFacts(environment).isSingleHost === true;
  await setUpTools(isLocal);
  if (isLocal) await setUpKernel(environment);
  assertRotationStepIsSafe(stack, environment.rotation, state);
  // Before the slow steps. An existing cluster is skipped, because it already counts against the quotas.
  if (check && !isProvisioned(state)) await checkAccount(environment, "nothing was created");
  if (isLocal) {
    await allInOrder([
      assertNoConflictingCluster(environment, state, exists),
      checkPorts(stack, localPorts(environment)),
      checkSubnet(stack, environment.subnet),
    ]);
  }
  await setUpImages(environment);

  removeStaleLocks(stack);
  const ordered = machineToReplace(stack, state);
  const permission = { ...environment.policy, deleteData: [...environment.policy.deleteData, ...deleteData] };
  const losses = await dataAtRisk(environment, state, replaceArgs(ordered), deleteData);
  const decision = await confirmDeletion(stack, losses, permission, !neverAsk);
  if ("exitCode" in decision) return decision.exitCode;

  if (!exists) await createStack(stack);
  // A machine that was lost is no longer in the repaired state, and is recreated for that reason.
  const repaired = await repairBeforeUpdate(stack, state);
  const replaced = machineToReplace(stack, repaired);
  const loadBalancer = replacesLoadBalancer ? machineIn(repaired, "front-door") : undefined;
  await beforeUpdate?.();
  await retireSealingKey(stack, environment.rotation, state);
  await createRepositoryFolder(environment);

  say(`${stack}: pulumi up`);
  if (replaced) say(`${stack}: ${nameOf(replaced)} is recreated, as \`drover replace\` requested`);
  const args = [...updateArgs(environment, hasCustomProgram()), ...replaceArgs(replaced), ...replaceArgs(loadBalancer)];
  const code = await withDeleteData(stack, configFile(stack), [...deleteData, ...decision.names], (more) =>
    runUpdate(stack, [...args, ...more]),
  );
  const isRefused = code !== 0 && !(await hasChangedSince(stack, repaired));
  // The backups' copy must keep the file that the cluster was built from.
  if (!isRefused) await handOverState(environment);
  if (isRefused && !exists) await removeUnusedStack(stack);
  if (code !== 0) {
    const remains = isRefused ? "No resource was changed." : "The resources that were created remain.";
    process.stderr.write(
      `\nThe update of ${stack} failed. ${remains} Fix the error above, then resume with: drover up ${stack}\n`,
    );
    const hint = isLocal ? appArmorHintHere() : undefined;
    if (hint) process.stderr.write(`${hint}\n`);
    return exitCodes.failed;
  }
  forgetReplacement(stack);
  const values = await outputs(stack);
  const { text, isDown } = await checkAfterUpdate(values, isLocal);
  process.stdout.write(renderClusterSummary(stack, values, `load balancer ${text}`));
  if (!isDown) return 0;
  process.stderr.write(
    `\n${stack} matches its environment file, but is not serving. For the cause, run: drover status ${stack}\n`,
  );
  return exitCodes.failed;
}
