import { execOn, type SshTarget } from "@drover/lib/ssh/connection";
import { machineTimeout } from "@drover/lib/ssh/timeouts";
import { describeVolume } from "@drover/lib/volumes/persistent-inventory";
import type { Command } from "commander";
import { replicatedVolume } from "../../components/storage/gluster-options";
import { type Quorum, quorumProblems } from "../../operations/quorum/health";
import { waitUntilStable } from "../../operations/quorum/stability";
import { eraseMarkerFile } from "../../operations/quorum/stores";
import { allowsDeleting, type DataName } from "../../stacks/delete-data";
import { runningOutputs } from "../cluster/outputs";
import { findMachine, isMemberName } from "../cluster/slave";
import { persistentVolumesOn } from "../cluster/slave-volumes";
import { coreTargets, sshTarget } from "../cluster/ssh-targets";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { exportState } from "../pulumi/deployment";
import { withStackLock } from "../pulumi/lock";
import { machineIn } from "../pulumi/recovery";
import { forgetReplacement, hasRemovalStarted, machineToReplace, requestReplacement } from "../pulumi/replacement";
import { syncRecords } from "../pulumi/shared-records";
import { stackEnvironment } from "../pulumi/stack";
import type { Outputs } from "../pulumi/state";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";
import { deleteDataOption, up } from "./up";

export function addReplace(drover: Command): void {
  const command = drover.command("replace");
  command
    .description(
      "Recreate a machine and erase its data. A slave is drained first, and its persistent volumes move to other slaves. A core machine is replaced only while the others are healthy without it. Lists what is lost, and prompts.",
    )
    .argument("<machine>", "the machine's name")
    .addOption(environmentOption())
    .option("-y, --yes", "do not prompt")
    .addOption(deleteDataOption("delete a slave's persistent volumes instead of moving them: slave:<machine>"))
    .addHelpText("after", examples("replace slave-001", "replace ops110 --yes"))
    .action(async (hostname: string, options: ReplaceOptions) => {
      if (!options.yes && !process.stdin.isTTY) {
        command.error(`error: cannot prompt without a terminal; pass --yes to replace ${hostname}`);
      }
      await exitsWith(() => withStackLock(options.environment, () => replace(hostname, options)))();
    });
}

interface ReplaceOptions {
  environment: string;
  yes?: boolean;
  deleteData?: readonly DataName[];
}

type Machine = Outputs["machines"][number];

/** What a replacement deletes. */
const losses = {
  core: "its copies of ZooKeeper's data, of the Mesos log and of the shared volume, which it then copies from the other core machines",
  slave: "its sandboxes; its tasks move to other slaves first",
};

async function replace(hostname: string, options: ReplaceOptions): Promise<number> {
  const { environment: stack, yes: skipsPrompt, deleteData = [] } = options;
  const outputs = await runningOutputs(stack);
  const environment = stackEnvironment(stack);
  if (isMemberName(environment, hostname)) {
    throw new Error(
      `cannot replace ${hostname}: only the cloud can recreate a scale set's member. Run \`drover drain ${hostname} -e ${stack}\`, then reimage it there.`,
    );
  }
  const machine = findMachine(stack, outputs, hostname);
  const isCore = machine.role === "core";
  const quorum = (now: Outputs): Quorum => ({ core: coreTargets(stack, now), volume: replicatedVolume(environment) });
  if (isCore) {
    say(`${hostname}: checking that the other core machines are healthy without it`);
    await waitUntilStable(() => quorumProblems(quorum(outputs), hostname), 0).catch((error: Error) => {
      throw new Error(`${hostname} cannot be replaced now, so nothing was changed: ${error.message}`);
    });
  }
  say(`${hostname}: this deletes ${losses[machine.role]}`);
  const name = `slave:${hostname}` as const;
  const permission = { ...environment.policy, deleteData: [...environment.policy.deleteData, ...deleteData] };
  const { volumes = [], obstacle } = isCore ? {} : await persistentVolumesOn(environment, outputs, machine);
  const fate = obstacle || permission.deleteData.includes(name) ? "is deleted" : "moves to another slave";
  if (obstacle && !permission.deleteData.includes(name))
    say(`${hostname}: its persistent volumes cannot move: ${obstacle}`);
  if (obstacle && skipsPrompt && !allowsDeleting(permission, name)) {
    process.stderr.write(
      `Nothing was changed. To delete ${volumes.map(describeVolume).join(", ")}, run: drover replace ${hostname} -e ${stack} --delete-data ${name}\n`,
    );
    return exitCodes.refused;
  }
  for (const volume of volumes) say(`${hostname}: the persistent volume ${describeVolume(volume)} ${fate}`);
  if (!skipsPrompt && !(await isConfirmed(`Replace ${hostname} of ${stack}?`))) {
    process.stderr.write("Nothing was changed.\n");
    return exitCodes.failed;
  }
  const code = await recreate(stack, outputs, machine, obstacle ? [...deleteData, name] : deleteData);
  if (code !== 0 || !isCore) return code;
  const now = await runningOutputs(stack);
  // The guard removes the marker last. It lets a machine be deleted even if erasing failed, since that may be dead.
  if (await clearEraseMarker(sshTarget(stack, now, findMachine(stack, now, hostname)))) {
    throw new Error(
      `${hostname} was recreated, but its data disk could not be erased. To retry, run: drover replace ${hostname} -e ${stack}`,
    );
  }
  await waitUntilStable(
    () => quorumProblems(quorum(now)),
    environment.readyTimeoutSeconds * 1000,
    (problem) => say(`${hostname}: ${problem}`),
  );
  say(`${hostname}: is in sync with the other core machines`);
  return 0;
}

/**
 * Records the replacement and runs the update. If that fails before the machine is touched, the request is withdrawn:
 * an unrelated update would otherwise carry it out days later.
 * @returns the exit code
 */
async function recreate(
  stack: string,
  outputs: Outputs,
  machine: Machine,
  deleteData: readonly DataName[],
): Promise<number> {
  const { hostname } = machine;
  const marked = machine.role === "core" ? sshTarget(stack, outputs, machine) : undefined;
  const before = await exportState(stack);
  // An earlier attempt may have stopped or erased it.
  const wasRequested = machineToReplace(stack, before) === machineIn(before, hostname);
  requestReplacement(stack, machine);
  let code: number | undefined;
  try {
    await syncRecords(stack);
    if (marked) await markForErase(marked);
    code = await up(stack, { check: false, deleteData });
    return code;
  } finally {
    if (code !== 0 && !wasRequested && !hasRemovalStarted(before, await exportState(stack), hostname)) {
      forgetReplacement(stack);
      if (marked) await clearEraseMarker(marked);
      const undrain = marked ? "" : `. If its drain had started, run: drover undrain ${hostname} -e ${stack}`;
      say(`${hostname} was not replaced, and no later update will replace it${undrain}`);
    }
  }
}

const markerTimeoutMs = 10_000;

/** The data disk outlives its machine, so the request to erase it is stored on the disk itself. */
async function markForErase(machine: SshTarget): Promise<void> {
  await execOn(machine, `sudo touch ${eraseMarkerFile}`, machineTimeout(markerTimeoutMs)).catch((error: Error) =>
    say(`${machine.hostname} is unreachable, so its data disk will not be erased: ${error.message}`),
  );
}

/** Removes the marker, so that no later replacement erases the disk. @returns whether it existed */
async function clearEraseMarker(machine: SshTarget): Promise<boolean> {
  try {
    return (await execOn(machine, `sudo rm -fv ${eraseMarkerFile}`, machineTimeout(markerTimeoutMs))) !== "";
  } catch (error) {
    say(
      `${machine.hostname} is unreachable (${(error as Error).message}). If it has the file ${eraseMarkerFile}, remove that file, or its next replacement erases its data disk`,
    );
    return false;
  }
}
