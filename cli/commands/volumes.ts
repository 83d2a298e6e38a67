import { maxSizeGb, maxVolumeName, volumeNamePattern } from "@drover/lib/block-volume";
import { withZooKeeper } from "@drover/lib/remote/zookeeper";
import { type Command, InvalidArgumentError } from "commander";
import { notFound } from "../apps/find";
import { machineAccess } from "../backup/access";
import { type RunningCluster, withCluster, withClusterApi } from "../cluster/cluster";
import { type MoveRequest, moveRequested } from "../cluster/move-volumes";
import { environmentOption, examples, exitCodes, exitsWith, timeoutOption } from "../command-line";
import { exportState } from "../pulumi/deployment";
import { withStackLock } from "../pulumi/lock";
import { resourcesIn } from "../pulumi/state";
import { zookeeperJournal } from "../restore/journal";
import { isConfirmed } from "../terminal/ask";
import { say } from "../terminal/progress";
import { BlockStorage } from "../volumes/block-storage";
import { listVolumes } from "../volumes/list";
import type { VolumeCluster } from "../volumes/pause";
import { named, planCheck, planRemoval, planRestore, type VolumeWork } from "../volumes/repair";

interface Options {
  environment: string;
  yes?: boolean;
}

interface WorkOptions extends Options {
  timeout: number;
  dryRun?: boolean;
}

/** Names of volumes and snapshots are case-insensitive. */
function parseName(text: string): string {
  const name = text.toLowerCase();
  if (name.length <= maxVolumeName && volumeNamePattern.test(name)) return name;
  throw new InvalidArgumentError(
    `it must have letters, digits, dashes, underscores and single inner dots, and at most ${maxVolumeName} characters`,
  );
}

function parseSize(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= maxSizeGb) return Number(text);
  throw new InvalidArgumentError(`it must be a whole number of GB from 1 to ${maxSizeGb}`);
}

export function addVolumes(drover: Command): void {
  const volumes = drover
    .command("volumes")
    .description(
      "List volumes; snapshot, restore, grow, check or remove block volumes; move or release persistent volumes.",
    )
    .addHelpText(
      "after",
      examples(
        "volumes",
        "volumes snapshot pgdata before-upgrade",
        "volumes restore before-upgrade",
        "volumes move shop/db --to slave-002",
      ),
    );
  const add = (usage: string, description: string, isDefault = false): Command =>
    volumes.command(usage, { isDefault }).description(description).addOption(environmentOption());
  add("list", "List block volumes, snapshots, the shared volume and persistent volumes.", true)
    .option("--json", "print JSON")
    .action(exitsWith(listVolumes));
  const addWork = (name: string, description: string): Command =>
    add(name, description)
      .option("--dry-run", "show the steps and exit")
      .option("-y, --yes", "do not prompt")
      .addOption(timeoutOption(600, "how long to wait for apps to stop or become healthy"));
  add("snapshot", "Take a snapshot of a block volume. Its app keeps running.")
    .argument("<volume>", "the block volume", parseName)
    .argument("<name>", "the new snapshot", parseName)
    .action(exitsWith(snapshot));
  addWork(
    "restore",
    "Put a snapshot's files back into its volume. Stops the volume's app and jobs meanwhile, and keeps the present data as a snapshot.",
  )
    .argument("<snapshot>", "from `drover volumes`", parseName)
    .option("--to <volume>", "restore to this volume, and create it if it does not exist", parseName)
    .addHelpText("after", examples("volumes restore before-upgrade", "volumes restore before-upgrade --to pgdata-copy"))
    .action(
      exitsWith((name: string, options: WorkOptions & { to?: string }) =>
        perform(options, (cluster) => planRestore(cluster, name, options.to)),
      ),
    );
  add("remove-snapshot", "Delete a snapshot.")
    .argument("<name>", "from `drover volumes`", parseName)
    .option("-y, --yes", "do not prompt")
    .action(exitsWith(removeSnapshot));
  add("grow", "Grow a block volume that the environment does not declare. Its app keeps running.")
    .argument("<volume>", "the block volume", parseName)
    .argument("<GB>", "the new size", parseSize)
    .action(exitsWith(grow));
  addWork(
    "check",
    "Check and repair a block volume's file system. Stops the volume's app and jobs meanwhile, and takes a snapshot first.",
  )
    .argument("<volume>", "the block volume", parseName)
    .option("--no-snapshot", "repair without a snapshot")
    .action(
      exitsWith((volume: string, options: WorkOptions & { snapshot: boolean }) =>
        perform(options, (cluster) => planCheck(cluster, volume, options.snapshot)),
      ),
    );
  addWork("remove", "Delete a block volume and its data. No app, job or declaration may refer to it.")
    .argument("<volume>", "the block volume", parseName)
    .action(exitsWith(remove));
  const move = add(
    "move [app]",
    "Move the persistent volumes of an app, an instance or a slave to another slave. Each task is stopped while its data is copied and verified.",
  )
    .option("--from <slave>", "move the volumes on this slave")
    .option("--to <slave>", "the target (default: any slave with room)")
    .addHelpText("after", examples("volumes move shop/db", "volumes move --from slave-001 --to slave-002"))
    .action(async (name: string | undefined, { environment, from, to }: Options & MoveRequest) => {
      if (name === undefined && from === undefined) move.error("error: name an app, or a slave with --from");
      if (from !== undefined && from === to) move.error("error: --from and --to must be different slaves");
      const run = (cluster: RunningCluster) => moveRequested(cluster, { name, from, to }).then(() => 0);
      await exitsWith(() => withCluster(environment, run))();
    });
  add("release <instance>", "Destroy the persistent volumes of an instance that belongs to no app.")
    .option("-y, --yes", "do not prompt")
    .action(exitsWith(release));
}

/** @returns the exit code if the user does not agree */
async function unlessConfirmed({ yes }: Options, question: string, verb = "deleted"): Promise<number | undefined> {
  if (yes || (process.stdin.isTTY && (await isConfirmed(question)))) return undefined;
  process.stderr.write(`Nothing was ${verb}.${process.stdin.isTTY ? "" : " Without a terminal, add --yes."}\n`);
  return process.stdin.isTTY ? exitCodes.failed : exitCodes.refused;
}

function release(id: string, options: Options): Promise<number> {
  return withClusterApi(options.environment, async (cluster) => {
    const all = (await cluster.marathon.persistentVolumes()) ?? [];
    const found = all.find(({ instanceId }) => instanceId === id);
    if (!found) throw notFound("persistent volume", id, [], "`drover volumes`");
    const app = found.appId.slice(1);
    if (found.status === "in-use" || found.status === "idle") {
      throw new Error(`${id} belongs to the app ${app}. \`drover remove ${app}\` deletes the app with its volumes`);
    }
    const slave = cluster.machineName(found.host);
    const declined = await unlessConfirmed(options, `Destroy the data of ${app} on ${slave}?`);
    if (declined !== undefined) return declined;
    await cluster.marathon.releasePersistentVolume(id);
    say(`Released ${id}. Its data is destroyed when ${slave} next offers its resources.`);
    return 0;
  });
}

/** Prints the report of a driver's command. */
function withStorage({ environment }: Options, work: (storage: BlockStorage) => Promise<string>): Promise<number> {
  return withCluster(environment, async ({ name, outputs }) => {
    process.stdout.write(await work(new BlockStorage(machineAccess(name, outputs))));
    return 0;
  });
}

function snapshot(volume: string, name: string, options: Options): Promise<number> {
  say(`taking the snapshot ${name} of ${volume}`);
  return withStorage(options, (storage) => storage.snapshot(volume, name));
}

async function removeSnapshot(name: string, options: Options): Promise<number> {
  const declined = await unlessConfirmed(options, `Delete the snapshot ${name}?`);
  if (declined !== undefined) return declined;
  return withStorage(options, (storage) =>
    storage.removeSnapshot(name).catch(async (error: Error) => {
      // Each back end words a missing snapshot differently.
      const inventory = await storage.inventory().catch(() => undefined);
      if (inventory) named("snapshot", name, inventory.snapshots);
      throw error;
    }),
  );
}

async function isDeclared(environment: string, volume: string): Promise<boolean> {
  const resources = resourcesIn(await exportState(environment, { encrypted: true }));
  return resources.some(({ type, inputs }) => type === "drover:index:BlockVolume" && inputs?.name === volume);
}

async function remove(volume: string, options: WorkOptions): Promise<number> {
  const { environment } = options;
  if (await isDeclared(environment, volume)) {
    throw new Error(
      `${volume} is declared in drover:blockVolumes. To delete it, remove it there, and run: drover up ${environment} --delete-data volume:${volume}`,
    );
  }
  return perform(options, (cluster) => planRemoval(cluster, volume));
}

function grow(volume: string, sizeGb: number, options: Options): Promise<number> {
  const { environment } = options;
  return withStorage(options, async (storage) => {
    const { holder } = named("block volume", volume, (await storage.inventory()).volumes);
    // A later update would try to shrink it to its declared size.
    if (await isDeclared(environment, volume)) {
      throw new Error(
        `${volume} is declared in drover:blockVolumes. To grow it, set its sizeGb to ${sizeGb} there, and run: drover up ${environment}`,
      );
    }
    say(`growing ${volume}`);
    const report = await storage.grow(volume, sizeGb);
    return holder && report.includes("next mount")
      ? `${report}To use the space now, run: drover restart <app> -e ${environment}\n`
      : report;
  });
}

/** Shows the steps of work on a volume, prompts, and runs it. */
function perform(options: WorkOptions, plan: (cluster: VolumeCluster) => Promise<VolumeWork>): Promise<number> {
  const { environment, timeout } = options;
  const run = async (api: RunningCluster): Promise<number> => {
    const access = machineAccess(environment, api.outputs);
    const journal = zookeeperJournal((use) => withZooKeeper(access.core, use));
    const work = await plan({ api, storage: new BlockStorage(access), journal, timeoutSeconds: timeout });
    process.stdout.write(`In ${environment}, this will:\n${work.steps.map((step) => `  ${step}\n`).join("")}`);
    // npm keeps a flag that comes before `--` for itself.
    if (options.dryRun || process.env.npm_config_dry_run === "true") return 0;
    const declined = work.needsConsent ? await unlessConfirmed(options, "Continue?", "changed") : undefined;
    if (declined !== undefined) return declined;
    const unhealthy = await work.run();
    if (unhealthy.length === 0) {
      say("done");
      return 0;
    }
    process.stderr.write(`${unhealthy.join("\n")}\nMarathon keeps trying. Check with: drover apps -e ${environment}\n`);
    return exitCodes.failed;
  };
  return withStackLock(environment, () => withCluster(environment, run));
}
