import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { keyFile } from "../../components/machines/ssh-options";
import { environmentArgument, examples, exitCodes } from "../command-line";
import { asRecorded, dataRetention } from "../down/data-retention";
import { removalList } from "../down/removal-list";
import { findVolumes, volumeList } from "../down/volume-list";
import { root } from "../host/paths";
import { outputsIn, protectedIn, resourcesIn, type State } from "../pulumi/deployment";
import type { DockerObject } from "../pulumi/engines";
import { removeStaleLocks } from "../pulumi/file-backend";
import { withStackLock } from "../pulumi/lock";
import { forgetMachineSteps } from "../pulumi/machine-steps";
import { openStack } from "../pulumi/open-stack";
import { compareWithHost, isProvisioned, removeUnrecorded, repairBeforeDestroy } from "../pulumi/recovery";
import { deleteRecords } from "../pulumi/shared-records";
import { dropEncryptionSalt, pulumi, stackEnvironment, stackExists } from "../pulumi/stack";
import { runUpdate } from "../pulumi/update";
import { setUpTools } from "../setup";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";

/** Flags before `--` never reach a script. Who types one of these means something else than to remove the default. */
const keptByNpm = ["dry-run", "preview", "stack", "env", "environment"];

export function addDown(drover: Command): void {
  const command = drover.command("down");
  command
    .description("Take a cluster down: say what goes, ask, and remove it. Only what this clone has made is touched.")
    .addArgument(environmentArgument())
    .option("-y, --yes", "do not ask")
    .addHelpText("after", examples("down", "down ci --yes"))
    .action(async (stack: string, { yes = false }: { yes?: boolean }) => {
      const kept = keptByNpm.find((flag) => process.env[`npm_config_${flag.replace("-", "_")}`]);
      if (kept) command.error(`error: unknown option '--${kept}', which npm has kept for itself`);
      if (!yes && !process.stdin.isTTY) {
        command.error(`error: without a terminal to ask on, say --yes to remove ${stack}`);
      }
      process.exitCode = await withStackLock(stack, () => down(stack, yes));
    });
}

async function down(stack: string, isSure: boolean): Promise<number> {
  await setUpTools();
  const opened = await openStack(stack);
  const [exists, state] = [opened !== undefined, opened ?? {}];
  refuseProtected(stack, state);
  const { left, others, volumes } = await compareWithHost(stack, state);
  const environment = stackEnvironment(stack);
  const { kept, stays, lines } = dataRetention(environment, new Set(volumes), resourcesIn(state));
  const goes = (thing: DockerObject) => !kept.has(thing.name);
  const list = removalList(resourcesIn(state), left.filter(goes));
  if (others.length > 0) say(`${stack}: another clone has one, too, which stays as it is`);
  if (list.length > 0) {
    const declared = Object.keys(asRecorded(environment, resourcesIn(state)).blockVolumes);
    const found = isProvisioned(state) ? volumeList(await findVolumes(stack, outputsIn(state)), declared) : [];
    for (const line of ["this goes:", ...list.map((what) => `  ${what}`), ...found, ...lines]) say(`${stack}: ${line}`);
    if (!isSure && !(await isConfirmed(`Take ${stack} down?`))) {
      process.stderr.write("Nothing was removed.\n");
      return exitCodes.failed;
    }
  }

  removeStaleLocks(stack);
  // The question may have been open for long.
  if (!exists && (await stackExists(stack))) {
    throw new Error(`${stack} was created meanwhile, so nothing was removed. Run \`drover down ${stack}\` again.`);
  }
  if (exists) {
    await repairBeforeDestroy(stack, state);
    const code = await runUpdate(stack, ["destroy", "--yes", "--skip-preview", "--stack", stack]);
    if (code !== 0) {
      process.stderr.write(`\n${stack} is not gone. \`npm run down -- ${stack}\` tries again.\n`);
      return exitCodes.failed;
    }
    await pulumi(["stack", "rm", "--yes", "--preserve-config", stack]);
  }
  await removeUnrecorded(stack, (await compareWithHost(stack, {})).left.filter(goes));
  dropEncryptionSalt(stack);
  await deleteRecords(stack);
  forgetMachineSteps(stack);
  rmSync(join(root, keyFile(stack)), { force: true });
  say(
    `${stack}: nothing ${stays ? "else " : ""}of it is left; the cache (image store, images, toolchain) stays for the next time`,
  );
  return 0;
}

/** Pulumi itself would take down what it may, and stop at the rest. */
function refuseProtected(stack: string, state: State): void {
  const names = protectedIn(state);
  if (names.length === 0) return;
  throw new Error(
    `${stack} is protected, and nothing of it was removed: ${names.join(", ")}. To remove the cluster all the same, run \`pulumi state unprotect --all -s ${stack}\` and then this again; its data volumes stay where they are.`,
  );
}
