import type { InstanceVolumes } from "@drover/lib/marathon/types";
import { sharedVolume } from "@drover/lib/shared-volume";
import type { VolumeReport } from "@drover/lib/volume-report";
import type { Command } from "commander";
import { execOn } from "../../operations/ssh/connection";
import { shellCommand } from "../../operations/ssh/shell";
import { notFound } from "../apps/find";
import { type Cluster, withCluster, withClusterApi } from "../cluster/cluster";
import { type MoveRequest, moveRequested } from "../cluster/move-volumes";
import { slaveLogin } from "../cluster/slave";
import { sshTarget } from "../cluster/ssh-targets";
import { environmentOption, examples, exitCodes, exitsWith } from "../command-line";
import { isConfirmed } from "../terminal/ask";
import { renderTable } from "../terminal/format";
import { say } from "../terminal/progress";

interface Options {
  environment: string;
  json?: boolean;
  yes?: boolean;
}

export function addVolumes(drover: Command): void {
  const volumes = drover
    .command("volumes")
    .description("List volumes, manage snapshots of block volumes, and move or release persistent volumes.")
    .addHelpText(
      "after",
      examples("volumes", "volumes snapshot pgdata before-upgrade", "volumes move shop/db --to slave-002"),
    );
  const add = (usage: string, description: string, isDefault = false): Command =>
    volumes.command(usage, { isDefault }).description(description).addOption(environmentOption());
  add("list", "List block volumes, snapshots, the shared volume and persistent volumes.", true)
    .option("--json", "print JSON")
    .action(exitsWith(list));
  add("snapshot <volume> <name>", "Take a snapshot of a block volume.").action(
    exitsWith((volume: string, name: string, options: Options) => onSlave(options, ["snapshot", volume, name])),
  );
  add("remove-snapshot <name>", "Delete a snapshot.")
    .option("-y, --yes", "do not prompt")
    .action(exitsWith(removeSnapshot));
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
      const run = (cluster: Cluster) => moveRequested(cluster, { name, from, to }).then(() => 0);
      await exitsWith(() => withCluster(environment, run))();
    });
  add("release <instance>", "Destroy the persistent volumes of an instance that belongs to no app.")
    .option("-y, --yes", "do not prompt")
    .action(exitsWith(release));
}

const persistentStates: Record<InstanceVolumes["status"], string> = {
  "in-use": "in use",
  idle: "reserved for the app's next task",
  unknown: "orphaned",
  releasing: "being destroyed",
  moving: "receiving a copy",
  moved: "old copy, kept until the moved task is healthy,",
};

async function list({ environment, json }: Options): Promise<number> {
  return withClusterApi(environment, async (cluster) => {
    let isComplete = true;
    const unavailable = (what: string) => (error: Error & { status?: number }) => {
      if (error.status === 401) throw error;
      process.stderr.write(`cannot list ${what}: ${error.message}\n`);
      isComplete = false;
      return undefined;
    };
    const [report, found = []] = await Promise.all([
      cluster.request<VolumeReport>("frontDoor", "/api/volumes").catch(unavailable("block volumes")),
      cluster.marathon.persistentVolumes().catch(unavailable("persistent volumes")),
    ]);
    const { volumes: block = [], snapshots = [], shared } = report ?? {};
    const persistent = found.map((each) => ({ ...each, slave: cluster.machineName(each.host) }));
    const rows = [
      ...block.map(({ name, sizeGb, holder }) => [
        ...["block", name, `${sizeGb} GB`],
        holder ? `in use on ${holder.slave}` : "detached",
      ]),
      ...snapshots.map(({ name, sizeGb, volume }) => ["snapshot", name, `${sizeGb} GB`, volume ? `of ${volume}` : ""]),
      ...(shared ? [shared] : []).map(({ sizeGb, usedGb, reached, copies }) => [
        ...["shared", sharedVolume.name, `${sizeGb} GB`],
        `${usedGb} GB used, ${reached} of ${copies} replicas reachable`,
      ]),
      ...persistent.map(({ instanceId, slave, status }) => [
        ...["persistent", instanceId, "-"],
        `${persistentStates[status]} on ${slave}`,
      ]),
    ];
    if (json) process.stdout.write(`${JSON.stringify({ block, snapshots, shared, persistent }, null, 2)}\n`);
    else if (rows.length > 0) process.stdout.write(renderTable([["KIND", "NAME", "SIZE", "STATE"], ...rows]));
    else if (isComplete) process.stderr.write("There are no volumes.\n");
    return isComplete ? 0 : exitCodes.failed;
  });
}

/** @returns the exit code if the user does not agree */
async function unlessConfirmed({ yes }: Options, question: string): Promise<number | undefined> {
  if (yes || (process.stdin.isTTY && (await isConfirmed(question)))) return undefined;
  process.stderr.write(`Nothing was deleted.${process.stdin.isTTY ? "" : " Without a terminal, add --yes."}\n`);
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

async function removeSnapshot(name: string, options: Options): Promise<number> {
  return (
    (await unlessConfirmed(options, `Delete the snapshot ${name}?`)) ?? onSlave(options, ["remove-snapshot", name])
  );
}

/** Clouds can take this long for a snapshot of a large volume. */
const driverTimeoutMs = 30 * 60_000;

/** Runs a command of the volume driver. Every slave's driver manages all block volumes. */
function onSlave({ environment }: Options, words: readonly string[]): Promise<number> {
  return withCluster(environment, async (cluster) => {
    const { slaves } = await cluster.request<{ slaves: { hostname: string; active: boolean }[] }>("mesos", "/slaves");
    const slave = slaves.find(({ active }) => active);
    if (!slave) throw new Error("no slave is active. See `drover status`");
    const login = await slaveLogin(cluster, slave.hostname);
    say(`${words.join(" ")}: running on ${login.hostname}`);
    const slaveTarget = sshTarget(cluster.name, cluster.outputs, login);
    const command = ["docker", "exec", "volumes", "node", "/usr/local/lib/drover/volumes.cjs", ...words];
    process.stdout.write(await execOn(slaveTarget, shellCommand(command), driverTimeoutMs));
    return 0;
  });
}
