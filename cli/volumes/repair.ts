import { newBackupId } from "@drover/lib/backup/backup-id";
import { maxVolumeName } from "@drover/lib/block-volume";
import type { ReportedSnapshot, ReportedVolume } from "@drover/lib/volume-report";
import { notFound } from "../apps/find";
import { say } from "../terminal/progress";
import { describeUsers, markIncomplete, ownersOf, type Users, usersOf, type VolumeCluster, whilePaused } from "./pause";

/** Work on a volume that the user has not agreed to yet. Planning it changes nothing. */
export interface VolumeWork {
  /** What it will do, in order. */
  steps: string[];
  /** Whether it stops something, or replaces data. */
  needsConsent: boolean;
  /** @returns the reason for each app that is not healthy afterwards */
  run(): Promise<string[]>;
}

/** @throws Error that suggests the nearest name */
export function named<T extends { name: string }>(what: string, name: string, all: readonly T[]): T {
  const found = all.find((each) => each.name === name);
  if (found) return found;
  throw notFound(
    what,
    name,
    all.map((each) => each.name),
    "`drover volumes`",
  );
}

/** A new name for a snapshot that keeps a volume's present data. */
function keptName(volume: string, reason: string): string {
  const suffix = `-${reason}-${newBackupId(new Date())}`;
  return volume.slice(0, maxVolumeName - suffix.length) + suffix;
}

function withPause(users: Users, steps: readonly string[]): string[] {
  const who = describeUsers(users);
  return who ? [`stop ${who}`, ...steps, `start ${who} again`] : [...steps];
}

async function keep({ api, storage }: VolumeCluster, volume: string, snapshot: string): Promise<void> {
  say(`taking the snapshot ${snapshot}`);
  await storage.snapshot(volume, snapshot);
  say(`to return to that data, run: drover volumes restore ${snapshot} -e ${api.name}`);
  say(`to delete it, run: drover volumes remove-snapshot ${snapshot} -e ${api.name}`);
}

/** Plans a full check and repair of a volume's file system. A repair can drop files, so a snapshot comes first. */
export async function planCheck(cluster: VolumeCluster, volume: string, takesSnapshot: boolean): Promise<VolumeWork> {
  named("block volume", volume, (await cluster.storage.inventory()).volumes);
  const users = await usersOf(cluster, volume);
  const kept = takesSnapshot ? keptName(volume, "unchecked") : undefined;
  const { incomplete, commands } = await cluster.journal.read();
  const steps = [
    ...(kept ? [`keep the present data of ${volume} as the snapshot ${kept}`] : []),
    `check the file system of ${volume}, and repair it`,
  ];
  const check = async (): Promise<void> => {
    if (kept) await keep(cluster, volume, kept);
    say(`checking ${volume}`);
    process.stdout.write(await cluster.storage.fsck(volume));
  };
  if (!Object.hasOwn(incomplete, volume)) {
    return {
      steps: withPause(users, steps),
      needsConsent: users.areActive || !kept,
      run: () => whilePaused(cluster, volume, `check ${volume}`, check),
    };
  }
  // The restore has stopped the users, and may need this repair to finish.
  return {
    steps,
    needsConsent: !kept,
    async run() {
      await check();
      throw new Error(
        `An interrupted restore left ${volume} incomplete, so its users stay stopped and no backup runs. Finish it with: ${commands?.[volume] ?? "drover restore"}`,
      );
    },
  };
}

/** Plans to delete a volume. For one that is already gone, it only clears what an interrupted command has left. */
export async function planRemoval(cluster: VolumeCluster, name: string): Promise<VolumeWork> {
  const { volumes } = await cluster.storage.inventory();
  const isGone = !volumes.some((each) => each.name === name) && (await wasInterrupted(cluster, name));
  const volume = isGone ? undefined : named("block volume", name, volumes);
  // Its app would create it again, empty.
  const owners =
    describeUsers(await ownersOf(cluster, name)) || (volume?.holder && `a container on ${volume.holder.slave}`);
  if (owners) throw new Error(`${name} is used by ${owners}. Nothing was deleted. Remove or change that first.`);
  return {
    steps: [
      volume ? `permanently delete the volume ${name} (${volume.sizeGb} GB)` : `forget the interrupted work on ${name}`,
    ],
    needsConsent: volume !== undefined,
    run: () =>
      whilePaused(cluster, name, `remove ${name}`, async () => {
        say(`deleting ${name}`);
        if (volume) await cluster.storage.remove(name);
        await markIncomplete(cluster, name, undefined);
      }),
  };
}

async function wasInterrupted({ journal }: VolumeCluster, volume: string): Promise<boolean> {
  const { incomplete, commands = {} } = await journal.read();
  return Object.hasOwn({ ...incomplete, ...commands }, volume);
}

/**
 * Plans to put a snapshot's files back into a volume. The volume keeps its name and its disk, so no definition,
 * declaration or Pulumi state changes.
 * @param to the volume. Default: the one that the snapshot was taken of
 */
export async function planRestore(cluster: VolumeCluster, name: string, to?: string): Promise<VolumeWork> {
  const { volumes, snapshots } = await cluster.storage.inventory();
  const snapshot = named("snapshot", name, snapshots);
  const target = to ?? snapshot.volume;
  if (target === undefined) throw new Error(`the volume of the snapshot ${name} is unknown. Name one with --to`);
  const volume = volumes.find((each) => each.name === target);
  if (volume) return planReplacement(cluster, snapshot, volume);
  return {
    steps: [`create the volume ${target} from ${describeSnapshot(snapshot)}`],
    needsConsent: false,
    async run() {
      say(`creating ${target}`);
      const source = volumes.find((each) => each.name === snapshot.volume);
      await cluster.storage.createFrom(snapshot, target, source);
      if (!(await wasInterrupted(cluster, target))) return [];
      return whilePaused(cluster, target, restoreCommand(snapshot, target), () =>
        markIncomplete(cluster, target, undefined),
      );
    },
  };
}

const restoreCommand = ({ name }: ReportedSnapshot, volume: string): string => `restore ${name} --to ${volume}`;

const describeSnapshot = ({ name, createdAt }: ReportedSnapshot): string =>
  `the snapshot ${name}${createdAt ? ` of ${createdAt.replace(/\.\d+/, "")}` : ""}`;

async function planReplacement(
  cluster: VolumeCluster,
  snapshot: ReportedSnapshot,
  volume: ReportedVolume,
): Promise<VolumeWork> {
  const { api, storage, journal } = cluster;
  const { name, sizeGb } = volume;
  if (sizeGb < snapshot.sizeGb) {
    throw new Error(
      `the snapshot ${snapshot.name} has ${snapshot.sizeGb} GB and ${name} only ${sizeGb} GB. Run: drover volumes grow ${name} ${Math.ceil(snapshot.sizeGb)} -e ${api.name}`,
    );
  }
  const users = await usersOf(cluster, name);
  const isIncomplete = Object.hasOwn((await journal.read()).incomplete, name);
  // Half a copy is not worth keeping, unless an app has written to it since.
  const kept = isIncomplete && !users.areActive ? undefined : keptName(name, "replaced");

  const replace = async (copy: string): Promise<void> => {
    if (kept) await keep(cluster, name, kept);
    await storage.assertMounts(name).catch((error: Error) => {
      throw new Error(
        `${error.message}\n${name} was not changed. If \`drover volumes check ${name}\` cannot repair it, restore the snapshot to a new volume with --to.`,
      );
    });
    say(`copying the files of ${snapshot.name} to ${name}`);
    await markIncomplete(cluster, name, `snapshot:${snapshot.name}`);
    await storage.replaceFiles(name, copy).catch((error: Error) => {
      throw new Error(
        `${error.message}\n${name} is incomplete, so its users stay stopped and no backup runs. Run the same command again.`,
      );
    });
    await markIncomplete(cluster, name, undefined);
    say(`${name} has the files of ${snapshot.name}`);
  };
  return {
    steps: withPause(users, [
      ...(kept ? [`keep the present data of ${name} as the snapshot ${kept}`] : []),
      `replace the files of ${name}${isIncomplete ? ", which an interrupted restore left incomplete," : ""} with those of ${describeSnapshot(snapshot)}`,
    ]),
    needsConsent: true,
    async run() {
      await storage.discardCopies();
      say(`opening the snapshot ${snapshot.name}`);
      return storage.withCopyOf(snapshot, volume, async (copy) => {
        // A damaged snapshot must fail before anything stops.
        await storage.assertMounts(copy).catch((error: Error) => {
          throw new Error(
            `the snapshot ${snapshot.name} does not mount: ${error.message}\nNothing was changed. To repair a copy of it, restore it to a new volume with --to, and check that.`,
          );
        });
        return whilePaused(cluster, name, restoreCommand(snapshot, name), () => replace(copy));
      });
    },
  };
}
