import { relative } from "node:path";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { type Command, Option } from "commander";
import { replicatedVolume } from "../../components/storage/gluster-options";
import { cloudFacts } from "../../stacks/clouds";
import { type RunningCluster, withCluster } from "../cluster/cluster";
import { runningOutputs } from "../cluster/outputs";
import { allSlaves } from "../cluster/slave";
import { coreTargets, sshTarget } from "../cluster/ssh-targets";
import { environmentArgument, examples, exitsWith } from "../command-line";
import { root } from "../host/paths";
import { updateAtNewLevel } from "../images/new-level";
import { patchLevel, patchLevelFile } from "../images/patch-level";
import { type Maintenance, patchMachine, rootShell, unfinishedFirst } from "../patch/machine";
import { bastionMaintenance, coreMaintenance, slaveMaintenance } from "../patch/roles";
import { exportState } from "../pulumi/deployment";
import { withStackLock } from "../pulumi/lock";
import { stackEnvironment } from "../pulumi/stack";
import { releaseUnusedStores } from "../steps/images";
import { say } from "../terminal/progress";
import { deleteDataOption, type UpOptions, up } from "./up";

export function addPatch(drover: Command): void {
  drover
    .command("patch")
    .description(
      "Install Debian's current packages. Raises the project's patch level, rebuilds the images and rolls them out as `drover up` does. Then upgrades the machines' packages, one machine at a time. A machine is drained and rebooted only for the kernel, Docker, GlusterFS or Debian's reboot flag.",
    )
    .addArgument(environmentArgument())
    .option("--keep-level", "apply the project's patch level without raising it")
    .addOption(new Option("--force", "raise the patch level even if it is less than a day old").conflicts("keepLevel"))
    .option("--load-balancer", "on Docker, also replace the load balancer, which drops requests for a few seconds")
    .addOption(deleteDataOption())
    .addHelpText("after", examples("patch staging", "patch prod --keep-level"))
    .action(exitsWith((stack: string, options: PatchOptions) => withStackLock(stack, () => patch(stack, options))));
}

interface PatchOptions extends Pick<UpOptions, "deleteData"> {
  keepLevel?: boolean;
  force?: boolean;
  loadBalancer?: boolean;
}

const dayMs = 24 * 3600 * 1000;

/** A recent level is kept, so that repeating an interrupted command resumes it. */
export function shouldRaise(level: string, now: Date, { keepLevel, force }: PatchOptions): boolean {
  return !keepLevel && (force === true || now.getTime() - new Date(level).getTime() >= dayMs);
}

async function patch(stack: string, options: PatchOptions): Promise<number> {
  await runningOutputs(stack);
  if (options.loadBalancer && !cloudFacts(stackEnvironment(stack)).isSingleHost) {
    throw new Error(`${stack} has no load balancer container. Omit --load-balancer. Nothing was changed.`);
  }
  const code = await rollOutImages(stack, options);
  if (code !== 0) return code;
  await withCluster(stack, patchMachines);
  process.stdout.write(`${stack} is at patch level ${patchLevel()}\n`);
  return 0;
}

async function rollOutImages(stack: string, options: PatchOptions): Promise<number> {
  const update = (beforeUpdate?: () => Promise<void>) =>
    up(stack, {
      check: false,
      deleteData: options.deleteData,
      replacesLoadBalancer: options.loadBalancer,
      beforeUpdate,
    });
  const resumable = (code: number) => {
    if (code !== 0) process.stderr.write(`To finish patching, run: drover patch ${stack} --keep-level\n`);
    return code;
  };
  const now = new Date();
  if (!shouldRaise(patchLevel(), now, options)) {
    say(`keeping the patch level ${patchLevel()}${options.keepLevel ? "" : "; --force raises it"}`);
    return resumable(await update());
  }
  const stateVersion = async () => (await exportState(stack, { encrypted: true })).deployment?.manifest?.time;
  const announced = (raise: () => Promise<void>) => async () => {
    await raise();
    say(`raised the patch level to ${patchLevel()}; commit ${relative(root, patchLevelFile)}`);
  };
  const { code, isRaised } = await updateAtNewLevel(now, { update: (raise) => update(announced(raise)), stateVersion });
  if (!isRaised) {
    process.stderr.write(`The patch level is still ${patchLevel()}. Fix the cause, then run \`drover patch\` again.\n`);
    return code;
  }
  if (cloudFacts(stackEnvironment(stack)).isSingleHost) await releaseUnusedStores();
  return resumable(code);
}

async function patchMachines(cluster: RunningCluster): Promise<void> {
  const { name, outputs } = cluster;
  const environment = stackEnvironment(name);
  const { readyTimeoutSeconds, drainTimeoutSeconds } = environment;
  const core = coreTargets(name, outputs);
  const volume = replicatedVolume(environment);
  const context = { cluster, core, volume, readyTimeoutSeconds, drainTimeoutSeconds, progress: say };
  const patchOne = async (machine: SshTarget, maintenance: Maintenance) => {
    const progress = (text: string) => say(`${machine.hostname}: ${text}`);
    await patchMachine(rootShell(machine), maintenance, readyTimeoutSeconds, progress).catch(({ message }: Error) => {
      throw new Error(
        `cannot patch ${machine.hostname}: ${message}\nThe remaining machines were not changed. Fix the cause, then resume with: drover patch ${name} --keep-level`,
      );
    });
  };
  for (const machine of await unfinishedFirst(core, rootShell))
    await patchOne(machine, coreMaintenance(context, machine));
  const slaves = (await allSlaves(cluster)).map((login) => sshTarget(name, outputs, login));
  for (const slave of await unfinishedFirst(slaves, rootShell)) {
    await patchOne(slave, slaveMaintenance(context, slave, slaves));
  }
  const bastion = core[0]?.bastion;
  if (bastion) await patchOne(bastion, bastionMaintenance);
}
