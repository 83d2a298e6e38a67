import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { keyFile } from "../../components/machines/ssh-options";
import { cloudFacts } from "../../stacks/clouds";
import { environmentArgument, examples, exitCodes } from "../command-line";
import { asRecorded, dataRetention } from "../down/data-retention";
import { forgetRecords } from "../down/forget-records";
import { assertNoBlockingSnapshots } from "../down/snapshots";
import { findVolumes, volumeList } from "../down/volume-list";
import { root } from "../host/paths";
import { missingStateHint } from "../pulumi/conflicts";
import { type DockerObject, usesHostEngine } from "../pulumi/engines";
import { removeStaleLocks } from "../pulumi/file-backend";
import { loadStack } from "../pulumi/load-stack";
import { withStackLock } from "../pulumi/lock";
import { forgetMachineSteps } from "../pulumi/machine-steps";
import {
  compareWithHost,
  isProvisioned,
  noDifferences,
  removeUnrecorded,
  repairBeforeDestroy,
  summarize,
} from "../pulumi/recovery";
import { deleteRecords } from "../pulumi/shared-records";
import { dropEncryptionSalt, pulumi, stackEnvironment, stackExists } from "../pulumi/stack";
import { nameOf, outputsIn, protectedIn, resourcesIn, type State, type StateResource } from "../pulumi/state";
import { runUpdate } from "../pulumi/update";
import { keepKeysOfProjectFiles } from "../secrets/sealing-keys";
import { setUpDocker, setUpPulumi } from "../setup";
import { isConfirmed } from "../terminal/ask";
import { say, stopReportingWaits } from "../terminal/progress";

/** Resources that exist only in the state, such as providers and health gates. */
const onlyInState = /^(pulumi:|drover:)/;

/** "docker:index/container:Container" -> "Container" */
const kindOf = ({ type }: StateResource) => type.split(":").pop() ?? type;

/** npm swallows flags before `--`. A user who passes one of these does not mean to destroy the default environment. */
const keptByNpm = ["dry-run", "preview", "stack", "env", "environment"];

export function addDown(drover: Command): void {
  const command = drover.command("down");
  command
    .description("Destroy a cluster. Lists what is deleted, and prompts. Only this project's resources are affected.")
    .addArgument(environmentArgument())
    .option("-y, --yes", "do not prompt")
    .addHelpText("after", examples("down", "down ci --yes"))
    .action(async (stack: string, { yes = false }: { yes?: boolean }) => {
      const kept = keptByNpm.find((flag) => process.env[`npm_config_${flag.replace("-", "_")}`]);
      if (kept) command.error(`error: unknown option '--${kept}', which npm did not pass on`);
      if (!yes && !process.stdin.isTTY) {
        command.error(`error: cannot prompt without a terminal; pass --yes to remove ${stack}`);
      }
      process.exitCode = await withStackLock(stack, () => down(stack, yes));
    });
}

async function down(stack: string, skipsPrompt: boolean): Promise<number> {
  await setUpPulumi();
  const opened = await loadStack(stack);
  const [exists, state] = [opened !== undefined, opened ?? {}];
  assertUnprotected(stack, state);
  const environment = stackEnvironment(stack);
  const usesHost = usesHostEngine(environment, state);
  if (usesHost) await setUpDocker();
  const { unrecorded, foreign, volumes } = usesHost ? await compareWithHost(stack, state) : noDifferences;
  const { kept, stays, lines } = dataRetention(environment, new Set(volumes), resourcesIn(state));
  const isDeleted = (object: DockerObject) => !kept.has(object.name);
  const list = removalList(resourcesIn(state), unrecorded.filter(isDeleted));
  if (foreign.length > 0) say(`${stack}: another project's cluster of this name is not affected`);
  if (list.length > 0) {
    const recorded = asRecorded(environment, resourcesIn(state));
    await assertNoBlockingSnapshots(recorded, outputsIn(state));
    const declared = Object.keys(recorded.blockVolumes);
    const found = isProvisioned(state) ? volumeList(await findVolumes(stack, outputsIn(state)), declared) : [];
    // A query that has timed out continues, and must not write over the prompt.
    stopReportingWaits();
    for (const line of ["this deletes:", ...list.map((what) => `  ${what}`), ...found, ...lines])
      say(`${stack}: ${line}`);
    if (!exists)
      say(
        `${stack}: warning: this project has no state of it, so this may be a live cluster. To keep it, ${missingStateHint}.`,
      );
    if (!skipsPrompt && !(await isConfirmed(`Destroy ${stack}?`))) {
      process.stderr.write("Nothing was removed.\n");
      return exitCodes.failed;
    }
  }

  removeStaleLocks(stack);
  // The prompt may have been open for a long time.
  if (!exists && (await stackExists(stack))) {
    throw new Error(`${stack} was created meanwhile, so nothing was removed. Run \`drover down ${stack}\` again.`);
  }
  if (exists) {
    await keepKeysOfProjectFiles(stack, state);
    await repairBeforeDestroy(stack, state, usesHost);
    // On a cloud, the machines take most of the time, and the destroy may fail before it deletes any.
    if (cloudFacts(environment).isSingleHost) await forgetRecords(stack);
    const code = await runUpdate(stack, ["destroy", "--yes", "--skip-preview", "--stack", stack]);
    if (code !== 0) {
      process.stderr.write(`\n${stack} was not completely destroyed. To retry, run: drover down ${stack}\n`);
      return exitCodes.failed;
    }
    await pulumi(["stack", "rm", "--yes", "--preserve-config", stack]);
  }
  if (usesHost) await removeUnrecorded(stack, (await compareWithHost(stack, {})).unrecorded.filter(isDeleted));
  dropEncryptionSalt(stack);
  await deleteRecords(stack);
  forgetMachineSteps(stack);
  rmSync(join(root, keyFile(stack)), { force: true });
  say(`${stack}: destroyed${stays ? ", except for the data that is kept" : ""}; cached images and tools remain`);
  return 0;
}

/** Pulumi would delete the unprotected resources first, and only then fail. */
function assertUnprotected(stack: string, state: State): void {
  const names = protectedIn(state);
  if (names.length === 0) return;
  throw new Error(
    `${stack} has protected resources, so nothing was removed: ${names.join(", ")}.\nTo destroy it anyway, first run: pulumi state unprotect --all -s ${stack}\nIts data volumes are kept in any case.`,
  );
}

/**
 * What `down` deletes, one line for each type.
 * @param unrecorded objects on the host that are not in the state
 */
export function removalList(resources: readonly StateResource[], unrecorded: readonly DockerObject[]): string[] {
  const names = new Map<string, string[]>();
  const add = (kind: string, name: string) => names.set(kind, [...(names.get(kind) ?? []), name]);
  for (const resource of resources) {
    const { id, type, inputs, deletedWith, retainOnDelete } = resource;
    // A one-off container has already exited.
    const isNothing = onlyInState.test(type) || inputs?.mustRun === false;
    if (id && !isNothing && !deletedWith && !retainOnDelete) add(kindOf(resource), nameOf(resource));
  }
  for (const { kind, name } of unrecorded) add(`${kind} not in the state`, name);
  return [...names].map(([kind, found]) => `${kind}: ${summarize(found.sort(), 12)}`);
}
