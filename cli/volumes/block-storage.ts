import { newBackupId } from "@drover/lib/backup/backup-id";
import { copyTimeoutMs, type ListedSlave, type MachineAccess, runScript } from "@drover/lib/backup/machine-access";
import { temporaryPrefix } from "@drover/lib/backup/service";
import { shellCommand, shellWord } from "@drover/lib/ssh/shell";
import type { ReportedSnapshot, ReportedVolume } from "@drover/lib/volume-report";
import { type Inventory, OutdatedDriver, readInventory, slaveFor } from "@drover/lib/volumes/block-inventory";
import { say } from "../terminal/progress";

/** Clouds can take this long for a snapshot of a large volume. */
const cloudTimeoutMs = 30 * 60_000;

/** Docker would create a local volume for a name that it does not know. */
const assertBlockVolume = (volume: string): string =>
  `case $(docker volume inspect -f '{{.Driver}}' ${shellWord(volume)}) in
  rexray|drover) ;;
  *) echo ${shellWord(`Docker does not know ${volume} as a block volume on this slave`)} >&2; exit 1 ;;
esac`;

/** The driver's image is on every slave. Working inside a container keeps the single-writer rule and fencing. */
const container = (options: readonly string[], script: string): string =>
  `${shellCommand(["docker", "run", "--rm", "--network=none", "--entrypoint=sh", ...options])} \\
  "$(docker inspect -f '{{.Image}}' volumes)" -euc ${shellWord(script)}`;

const driverCommand = (...words: string[]): string =>
  shellCommand(["docker", "exec", "volumes", "node", "/usr/local/lib/drover/volumes.cjs", ...words]);

/** Docker waits only a minute or two for a cloud. A driver that has these commands waits for as long as it takes. */
const ifSupported = (verb: "create" | "remove", ...words: string[]): string =>
  `if ${driverCommand("help")} 2>&1 | grep -q '${verb} <volume>'; then ${driverCommand(verb, ...words)}; fi`;

/** Docker's `--force` forgets a volume that the driver has deleted, but it also hides the driver's errors. */
const removal = (volume: string): string => `${ifSupported("remove", volume)}
if docker volume ls --quiet | grep -qixF ${shellWord(volume)}; then docker volume rm ${shellWord(volume)}; fi
docker volume rm --force ${shellWord(volume)} || true`;

const temporarySuffix = "-restore";

/** Operations on a cluster's block volumes. Each runs on the slave that holds its volume, on every back end. */
export class BlockStorage {
  /** The last slave that held a volume or worked on one. Detached volumes go there, to stay in its zone. */
  private recent: string | undefined;

  constructor(private readonly access: MachineAccess) {}

  inventory(): Promise<Inventory> {
    return readInventory(this.access);
  }

  /** @returns the driver's report, as do the next three */
  snapshot(volume: string, name: string): Promise<string> {
    return this.run(volume, driverCommand("snapshot", volume, name));
  }

  removeSnapshot(name: string): Promise<string> {
    return this.run(undefined, driverCommand("remove-snapshot", name));
  }

  grow(volume: string, sizeGb: number): Promise<string> {
    return this.run(volume, driverCommand("grow", volume, String(sizeGb)));
  }

  /** Checks and repairs the file system of a volume that no container uses. */
  async fsck(volume: string): Promise<string> {
    // xfs_repair rejects a log that no mount has replayed, and a new volume is formatted by its first mount.
    await this.assertMounts(volume).catch(() => {});
    return this.run(volume, driverCommand("fsck", volume), copyTimeoutMs);
  }

  /** Mounts a volume that no container uses, and unmounts it. @throws Error with the driver's reason */
  async assertMounts(volume: string): Promise<void> {
    await this.run(volume, `${assertBlockVolume(volume)}\n${container([`--volume=${volume}:/volume:nocopy`], ":")}`);
  }

  /** @param beside a volume in whose zone the new one is created */
  async createFrom({ name, sizeGb }: ReportedSnapshot, volume: string, beside?: ReportedVolume): Promise<void> {
    const options = [`snapshot=${name}`, `size=${Math.ceil(sizeGb)}`, ...(beside ? [`fs=${beside.fs}`] : [])];
    const words = ["docker", "volume", "create", "-d", "rexray", ...options.flatMap((each) => ["-o", each]), volume];
    await this.run(beside?.name, `${ifSupported("create", volume, ...options)}\n${shellCommand(words)}`, copyTimeoutMs);
  }

  /** Runs `work` with a temporary volume that holds a snapshot's files. A later backup deletes one that is left over. */
  async withCopyOf<T>(
    snapshot: ReportedSnapshot,
    beside: ReportedVolume,
    work: (copy: string) => Promise<T>,
  ): Promise<T> {
    const copy = `${temporaryPrefix}${newBackupId(new Date())}${temporarySuffix}`;
    // Only an attempt shows which slaves can attach a detached volume.
    if (!beside.holder) await this.assertMounts(beside.name).catch(() => {});
    try {
      await this.createFrom(snapshot, copy, beside);
      return await work(copy);
    } finally {
      await this.discard(copy).catch((error: Error) =>
        say(`warning: cannot delete the temporary volume ${copy}: ${error.message}`),
      );
    }
  }

  /** Stops the copying that an interrupted restore has left running, and deletes its temporary volume. */
  async discardCopies(): Promise<void> {
    const { temporaryVolumes } = await this.inventory();
    for (const { name } of temporaryVolumes) if (name.endsWith(temporarySuffix)) await this.discard(name);
  }

  /** Replaces all files of a volume that no container uses with those of a temporary volume. */
  async replaceFiles(volume: string, copy: string): Promise<void> {
    const options = [`--name=${copy}`, `--volume=${copy}:/from:ro,nocopy`, `--volume=${volume}:/to:nocopy`];
    const script = "find /to -mindepth 1 -delete; cp --archive /from/. /to; sync --file-system /to";
    await this.run(
      volume,
      [...[copy, volume].map(assertBlockVolume), container(options, script)].join("\n"),
      copyTimeoutMs,
    );
  }

  /** Deletes a volume. The driver refuses one that is in use, and the containers of finished tasks still refer to it. */
  async remove(volume: string): Promise<void> {
    const finished = `docker ps --all --quiet --filter status=exited --filter status=created --filter volume=${shellWord(volume)}`;
    const removeFinished = `${finished} | xargs --no-run-if-empty docker rm`;
    // The first attempt fails if Mesos is removing one of them too.
    await this.run(volume, `${removeFinished} 2>/dev/null || { sleep 2; ${removeFinished}; }\n${removal(volume)}`);
  }

  private async discard(copy: string): Promise<void> {
    await this.run(copy, `docker rm --force ${shellWord(copy)} >/dev/null 2>&1 || true\n${removal(copy)}`);
  }

  /** Runs a script on a volume's holder. It tries again elsewhere if the volume has moved, or is in another zone. */
  private async run(volume: string | undefined, script: string, timeoutMs = cloudTimeoutMs): Promise<string> {
    const tried = new Map<string, Error>();
    for (;;) {
      const slave = await this.slaveFor(volume, [...tried.keys()]);
      const failure = tried.get(slave.hostname);
      if (failure) throw failure;
      try {
        const output = await runScript(this.access.slave(slave), script, timeoutMs);
        this.recent = slave.hostname;
        return output;
      } catch (error) {
        const reason = new Error((error as Error).message.replace(/^the command on (\S+) exited with code \d+/, "$1"));
        if (!/cannot acquire the lease|attach.*\bzone\b/is.test(reason.message)) throw reason;
        tried.set(slave.hostname, reason);
      }
    }
  }

  /** @param tried the slaves that come last for a detached volume */
  private async slaveFor(volume: string | undefined, tried: readonly string[]): Promise<ListedSlave> {
    const { slaves, volumes, temporaryVolumes } = await this.inventory().catch((error: Error) => {
      // Such a driver cannot name the holder, so each slave is tried.
      if (error instanceof OutdatedDriver) return { slaves: error.slaves, volumes: [], temporaryVolumes: [] };
      throw error;
    });
    const found = [...volumes, ...temporaryVolumes].find(({ name }) => name === volume?.toLowerCase());
    const rank = ({ hostname }: ListedSlave): number =>
      tried.includes(hostname) ? 2 : hostname === this.recent ? 0 : 1;
    try {
      return slaveFor({ slaves: slaves.toSorted((a, b) => rank(a) - rank(b)) }, { holder: found?.holder });
    } catch (error) {
      throw new Error(`cannot reach the volume ${volume}: ${(error as Error).message}. See \`drover status\``);
    }
  }
}
