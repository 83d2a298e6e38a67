import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Command } from "commander";
import { electedMaster, marathonLeader } from "../../operations/ready/checks";
import { ClusterLink } from "../../operations/ready/link";
import { SshConnection, type SshTarget } from "../../operations/ssh/connection";
import { withZooKeeper } from "../../operations/zookeeper/access";
import { withoutOverdueRuns } from "../../operations/zookeeper/restored-jobs";
import { openBackup, volumeFile } from "../backup/folder";
import { readSecretsKey } from "../backup/secrets";
import { restoreSharedVolume } from "../backup/shared-volume";
import { readSavedTrees, type SavedTree } from "../backup/tree-files";
import { writeTree } from "../backup/zookeeper-trees";
import { runningOutputs } from "../cluster/outputs";
import { coreTargets } from "../cluster/ssh-targets";
import { environmentArgument, examples, exitCodes, exitsWith } from "../command-line";
import { stackEnvironment } from "../pulumi/stack";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";

/** The services that use the trees, in the order in which they are started again. */
const users = ["marathon", "chronos"];

const startLimitMs = 120_000;

/** What uses the trees must not start on what they are now. */
class HalfWritten extends Error {
  constructor(why: string) {
    super(
      `ZooKeeper's trees are half written: ${why}. ${users.join(", ")} stay stopped, since they would take that for their state: run restore again`,
    );
  }
}

/**
 * `docker start|stop` for those of the services that a machine has.
 * @throws Error that names the machines where that failed, once it is done on all others
 */
async function onEach(core: readonly SshTarget[], verb: "start" | "stop", names: readonly string[]): Promise<void> {
  const done = await Promise.allSettled(
    core.map(async (machine) => {
      const connection = await SshConnection.connect(machine);
      try {
        const there = (await connection.exec("docker ps -a --format '{{.Names}}'", 30_000)).split("\n");
        for (const name of names.filter((candidate) => there.includes(candidate))) {
          await connection.exec(`docker ${verb} ${name}`, startLimitMs);
        }
      } finally {
        connection.close();
      }
    }),
  );
  const failures = done.flatMap((one) => (one.status === "rejected" ? [(one.reason as Error).message] : []));
  if (failures.length > 0) throw new Error(failures.join("; "));
}

/** Puts trees in the place of ZooKeeper's own. @throws Error that says what to do, when some of them may be half written */
async function writeTrees(core: readonly SshTarget[], saved: readonly SavedTree[], tell: (line: string) => void) {
  let hasBegun = false;
  try {
    await withZooKeeper(core, async (client) => {
      for (const { path, nodes } of saved) {
        hasBegun = true;
        await writeTree(client, path, nodes);
        tell(`${path}: ${nodes.length} nodes`);
      }
    });
  } catch (error) {
    throw hasBegun ? new HalfWritten((error as Error).message) : error;
  }
}

/** Waits until Mesos and Marathon have leaders again. */
async function leadersAgain(core: readonly SshTarget[]): Promise<void> {
  const link = new ClusterLink(core);
  const until = Date.now() + startLimitMs;
  try {
    for (;;) {
      try {
        await electedMaster(link.dial, core);
        await marathonLeader(link.dial, core);
        return;
      } catch (error) {
        if (Date.now() > until) throw error;
        await delay(500);
      }
    }
  } finally {
    link.close();
  }
}

export function addRestore(drover: Command): void {
  const command = drover.command("restore");
  command
    .description("Put what `backup` has saved in the place of what a cluster has now.")
    .argument("<folder>", "of a backup")
    .addArgument(environmentArgument())
    .option("-y, --yes", "do not ask")
    .addHelpText("after", examples("restore /srv/backups/monday", "restore /srv/backups/monday ci --yes"))
    .action(async (folder: string, stack: string, { yes = false }: { yes?: boolean }) => {
      if (!yes && !process.stdin.isTTY) {
        command.error(`error: without a terminal to ask on, say --yes to replace the apps and jobs of ${stack}`);
      }
      await exitsWith(restore)(folder, stack, yes);
    });
}

async function restore(path: string, stack: string, isSure: boolean): Promise<number> {
  const folder = resolve(path);
  const manifest = await openBackup(folder);
  const values = await runningOutputs(stack);
  const core = coreTargets(stack, values);
  const environment = stackEnvironment(stack);
  const volume = join(folder, volumeFile);
  const hasVolume = existsSync(volume);
  if (hasVolume && !environment.sharedVolume.enabled) {
    throw new Error(
      `the backup has a shared volume and ${stack} has none: set drover:sharedVolume.enabled, run up again`,
    );
  }
  if (environment.chronos.placement === "marathon") {
    throw new Error(
      `on ${stack} Chronos is an app, which would go on writing what is to be restored: set drover:chronos.placement to core, run up, restore, and set it back`,
    );
  }
  const question = `Put what ${manifest.environment} had at ${manifest.createdAt} in the place of all apps and jobs of ${stack}?`;
  if (!isSure && !(await isConfirmed(question))) {
    process.stderr.write("Nothing was changed.\n");
    return exitCodes.failed;
  }
  // A machine that cannot be reached is told before anything is stopped, or started on what a cut-off restore has left.
  await onEach(core, "stop", []);
  const saved = await readSavedTrees(folder, core[0] && (await readSecretsKey(core[0])));
  say(`${stack}: stopping ${users.join(", ")}`);
  let mayStart = true;
  try {
    await onEach(core, "stop", [...users].reverse());
    // Computed after Chronos has stopped, so that no run that it launched counts as pending.
    const prepared = saved.map(({ path, nodes }) => ({ path, ...withoutOverdueRuns(nodes, Date.now()) }));
    await writeTrees(core, prepared, (line) => say(`${stack}: ${line}`));
    for (const line of prepared.flatMap(({ skipped }) => skipped)) say(`${stack}: ${line}`);
    if (hasVolume && core[0]) {
      say(`${stack}: filling the shared volume`);
      await restoreSharedVolume(core[0], volume);
    }
  } catch (error) {
    mayStart = !(error instanceof HalfWritten);
    throw error;
  } finally {
    if (mayStart) await onEach(core, "start", users);
  }
  await leadersAgain(core);
  const files = hasVolume ? "; the shared volume's files of other names stay as they are" : "";
  say(`${stack}: restored what ${manifest.environment} was at ${manifest.createdAt}${files}`);
  const { apps, appRegistry } = environment;
  if (appRegistry || Object.keys(apps).length > 0) {
    // Pulumi's state does not know that they have changed, so a plain `up` would leave them.
    say(`${stack}: the image registry and drover:apps are now as in the backup, too.`);
    say(`${stack}: to match the environment file again, run: pulumi up --refresh --stack ${stack}`);
  }
  return 0;
}
