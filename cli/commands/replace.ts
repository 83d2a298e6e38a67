import type { Command } from "commander";
import { copiedVolume } from "../../components/storage/gluster-options";
import { describeVolume } from "../../operations/drain/volume-inventory";
import { type Quorum, quorumProblems } from "../../operations/quorum/health";
import { waitUntilStable } from "../../operations/quorum/stability";
import { runningOutputs } from "../cluster/outputs";
import { persistentVolumesOn } from "../cluster/slave-volumes";
import { coreTargets, sshTarget } from "../cluster/ssh-targets";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { exportState } from "../pulumi/deployment";
import { clearEraseMarker, markForErase } from "../pulumi/erase-marker";
import { withStackLock } from "../pulumi/lock";
import { machineIn } from "../pulumi/recovery";
import { forgetReplacement, hasRemovalStarted, machineToReplace, requestReplacement } from "../pulumi/replacement";
import { syncRecords } from "../pulumi/shared-records";
import { type Outputs, stackEnvironment } from "../pulumi/stack";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";
import { up } from "./up";

export function addReplace(drover: Command): void {
  const command = drover.command("replace");
  command
    .description(
      "Make a machine again, empty: a slave once its tasks run elsewhere, a core machine only while the others are healthy without it. Say what is lost, and ask.",
    )
    .argument("<machine>", "its name")
    .addOption(environmentOption())
    .option("-y, --yes", "do not ask")
    .addHelpText("after", examples("replace slave-001", "replace ops110 --yes"))
    .action(async (hostname: string, { environment, yes = false }: { environment: string; yes?: boolean }) => {
      if (!yes && !process.stdin.isTTY) {
        command.error(`error: without a terminal to ask on, say --yes to replace ${hostname}`);
      }
      await exitsWith(() => withStackLock(environment, () => replace(environment, hostname, yes)))();
    });
}

type Machine = Outputs["machines"][number];

/** @throws Error that names the machines there are */
function findMachine(stack: string, { machines }: Outputs, hostname: string): Machine {
  const found = machines.find((machine) => machine.hostname === hostname);
  if (found) return found;
  const known = machines.map((machine) => machine.hostname).join(", ");
  throw new Error(`${stack} has no machine ${JSON.stringify(hostname)}; it has ${known}`);
}

/** What dies with a machine. */
const losses = {
  core: "its copies of ZooKeeper's data, of the Mesos log and of the shared volume, which it gets again from the others",
  slave: "what its tasks have left on it, sandboxes and local volumes; the tasks themselves start elsewhere first",
};

async function replace(stack: string, hostname: string, isSure: boolean): Promise<number> {
  const outputs = await runningOutputs(stack);
  const machine = findMachine(stack, outputs, hostname);
  const isCore = machine.role === "core";
  const environment = stackEnvironment(stack);
  const quorum = (now: Outputs): Quorum => ({ core: coreTargets(stack, now), volume: copiedVolume(environment) });
  if (isCore) {
    say(`${hostname}: looking whether the others are healthy without it`);
    await waitUntilStable(() => quorumProblems(quorum(outputs), hostname), 0).catch((error: Error) => {
      throw new Error(`${hostname} cannot be replaced now, and nothing was done: ${error.message}`);
    });
  }
  say(`${hostname}: this goes: ${losses[machine.role]}`);
  for (const volume of isCore ? [] : await persistentVolumesOn(stack, outputs, machine)) {
    say(`${hostname}: the persistent volume ${describeVolume(volume)} is deleted`);
  }
  if (!isSure && !(await isConfirmed(`Replace ${hostname}?`))) {
    process.stderr.write("Nothing was done.\n");
    return exitCodes.failed;
  }
  const code = await makeAgain(stack, outputs, machine);
  if (code !== 0 || !isCore) return code;
  const now = await runningOutputs(stack);
  // Its guard takes the mark away last, and lets a machine go on which it has failed, since that may be dead.
  if (await clearEraseMarker(sshTarget(stack, now, findMachine(stack, now, hostname)))) {
    throw new Error(
      `${hostname} was made again, but its data disk could not be emptied. \`drover replace ${hostname}\` tries again`,
    );
  }
  await waitUntilStable(
    () => quorumProblems(quorum(now)),
    environment.readyTimeoutSeconds * 1000,
    (wrong) => say(`${hostname}: ${wrong}`),
  );
  say(`${hostname}: is in step with the others`);
  return 0;
}

/**
 * Orders the replacement, and runs the update. When that fails before the machine was touched the order is withdrawn: an
 * update for another purpose would carry it out days later. @returns the exit code
 */
async function makeAgain(stack: string, outputs: Outputs, machine: Machine): Promise<number> {
  const { hostname } = machine;
  const marked = machine.role === "core" ? sshTarget(stack, outputs, machine) : undefined;
  const before = await exportState(stack);
  // An earlier attempt may have stopped or emptied it.
  const wasOrdered = machineToReplace(stack, before) === machineIn(before, hostname);
  requestReplacement(stack, machine);
  let code: number | undefined;
  try {
    await syncRecords(stack);
    if (marked) await markForErase(marked);
    code = await up(stack, { check: false });
    return code;
  } finally {
    if (code !== 0 && !wasOrdered && !hasRemovalStarted(before, await exportState(stack), hostname)) {
      forgetReplacement(stack);
      if (marked) await clearEraseMarker(marked);
      const undrain = marked ? "" : `. If its drain had begun, \`drover undrain ${hostname}\` brings it back`;
      say(`${hostname} was not replaced, and no later update will do it: \`drover replace\` asks again${undrain}`);
    }
  }
}
