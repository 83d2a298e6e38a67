import { existsSync } from "node:fs";
import { isAbsolute } from "node:path";
import { Readable } from "node:stream";
import { isExpired, startOf } from "./backup-id";
import { type Archive, archivesOf, type Backup, type Contents, parseContents } from "./contents";
import { type BackupLabel, type Destination, tagsOf } from "./destination";
import { displayLocation, isRepositoryFolder, Restic, type ResticOptions } from "./restic";
import { VolumeRepository } from "./volume-repository";

// A backup is a set of restic snapshots with the same `backup=<id>` tag: one for each volume, and last of all one for its
// contents. Those that slaves took are in the repository of volumes. Snapshots without Drover's tag are never touched.

const droverTag = "drover";
const contentsTag = "contents";
/** On the contents of a backup that has snapshots in the repository of volumes. */
const volumesTag = "volumes";
/** On the host name of an incomplete backup's contents. Retention counts each host's snapshots separately. */
const incompleteSuffix = ".incomplete";
const contentsFile = "contents.json";

export interface ListedBackup extends BackupLabel {
  /** ISO 8601. */
  createdAt: string;
}

/** How many of the newest backups, hours, days, weeks and months to keep a backup for. */
export type Retention = Partial<Record<"last" | "hourly" | "daily" | "weekly" | "monthly", number>>;

interface Snapshot {
  id: string;
  time: string;
  paths: string[];
  tags: string[];
}

const tagValue = ({ tags }: Snapshot, key: string): string =>
  tags.find((tag) => tag.startsWith(`${key}=`))?.slice(key.length + 1) ?? "";
const backupOf = (snapshot: Snapshot): string => tagValue(snapshot, "backup");
const isContents = ({ tags }: Snapshot): boolean => tags.includes(contentsTag);

/** The environments whose repositories of volumes these snapshots refer to. */
function environmentsOf(snapshots: readonly Snapshot[]): string[] {
  const referring = snapshots.filter(({ tags }) => tags.includes(volumesTag));
  return [...new Set(referring.map((snapshot) => tagValue(snapshot, "environment")))];
}

/**
 * Drover's snapshots, oldest first. restic skips those that it cannot read.
 * @param mustBeAll fail in that case
 */
async function snapshotsIn(restic: Restic, mustBeAll = false): Promise<Snapshot[]> {
  const { location } = restic.options;
  // A configured folder is empty until its first backup.
  if (isAbsolute(location) && existsSync(location) && !isRepositoryFolder(location)) return [];
  const { output, warnings } = await restic.runWithWarnings(["snapshots", "--no-lock", "--json", "--tag", droverTag]);
  const skipped = /^.*(Ignoring|could not load snapshot).*$/m.exec(warnings)?.[0];
  if (mustBeAll && skipped) throw new Error(`cannot read a snapshot in ${displayLocation(location)}: ${skipped}`);
  return ((JSON.parse(output) ?? []) as Snapshot[])
    .filter((snapshot) => !Number.isNaN(startOf(backupOf(snapshot))))
    .sort((a, b) => startOf(backupOf(a)) - startOf(backupOf(b)) || Date.parse(a.time) - Date.parse(b.time));
}

/** Contents go first, so that an interruption cannot leave a listed backup without its archives. */
async function forget(restic: Restic, snapshots: readonly Snapshot[], ...pruneOptions: string[]): Promise<void> {
  await restic.removeStaleLocks();
  for (const part of [snapshots.filter(isContents), snapshots.filter((snapshot) => !isContents(snapshot))]) {
    if (part.length > 0) await restic.run(["forget", ...part.map(({ id }) => id)]);
  }
  await restic.run(["prune", ...pruneOptions]);
}

/** Checks a repository's structure while other work goes on. A new backup must not refer to data that it has lost. */
function startCheck(restic: Restic): Promise<unknown> {
  const check = restic.run(["check", "--no-lock"]);
  check.catch(() => {});
  return check;
}

/** One new backup in a repository. */
class RepositoryDestination implements Destination {
  readonly encrypted = true;
  private masterKey: Promise<string> | undefined;
  private volumes: VolumeRepository | undefined;
  private readonly checks = new Map<Restic, Promise<unknown>>();
  private id: string | undefined;
  private hasStored = false;

  constructor(private readonly restic: Restic) {}

  async prepare(): Promise<void> {
    await this.open();
  }

  async write(label: BackupLabel, name: string, tar: Readable): Promise<{ file: string; addedBytes: number }> {
    // `store` reports an error that happens before it reads the stream.
    tar.on("error", () => {});
    const file = `${name}.tar`;
    return { file, addedBytes: await this.store(label, file, tar).finally(() => tar.destroy()) };
  }

  readonly runOnSlave: NonNullable<Destination["runOnSlave"]> = async ({ id, environment }, job) => {
    const masterKey = await this.open();
    this.id = id;
    this.volumes ??= new VolumeRepository(this.restic.options, masterKey, environment);
    const { restic } = this.volumes;
    await this.volumes.runOnSlave(job, () => {
      if (!this.checks.has(restic)) this.checks.set(restic, startCheck(restic));
    });
  };

  async commit(label: BackupLabel, contents: Contents): Promise<void> {
    await Promise.all(this.checks.values());
    const more = archivesOf(contents.manifest).some(({ snapshot }) => snapshot) ? [volumesTag] : [];
    const host = label.environment + (contents.manifest.incomplete ? incompleteSuffix : "");
    await this.store(label, contentsFile, Readable.from([JSON.stringify(contents)]), [contentsTag, ...more], host);
  }

  async discard(): Promise<void> {
    await Promise.allSettled(this.checks.values());
    const written = [...this.checks.keys()].filter((restic) => restic !== this.restic || this.hasStored);
    for (const restic of written) {
      const own = (await snapshotsIn(restic)).filter((snapshot) => backupOf(snapshot) === this.id);
      // Repacking needs free space, which may be what the backup lacked.
      await forget(restic, own, "--max-repack-size", "0");
    }
  }

  private open(): Promise<string> {
    this.masterKey ??= this.restic.openOrCreate().then((key) => {
      this.checks.set(this.restic, startCheck(this.restic));
      return key ?? this.restic.masterKey("--no-lock");
    });
    return this.masterKey;
  }

  /** @returns the bytes that were new to the repository, before compression */
  private async store(
    label: BackupLabel,
    file: string,
    data: Readable,
    more: string[] = [],
    host = label.environment,
  ): Promise<number> {
    await this.checks.get(this.restic);
    this.id = label.id;
    this.hasStored = true;
    const args = ["backup", "--json", "--quiet", "--stdin", "--stdin-filename", file, "--host", host];
    const output = await this.restic.run([...args, "--tag", [...tagsOf(label), ...more].join(",")], data);
    return Number(/"data_added":(\d+)/.exec(output)?.[1] ?? 0);
  }
}

/** Encrypted, deduplicated backups in a restic repository. Reading never writes to it. */
export class Repository {
  readonly location: string;
  private readonly restic: Restic;
  private masterKey: Promise<string> | undefined;

  constructor(options: ResticOptions) {
    this.location = displayLocation(options.location);
    this.restic = new Restic(options);
  }

  /** The complete backups, oldest first. */
  async list(): Promise<ListedBackup[]> {
    return (await this.snapshots()).filter(isContents).map((snapshot) => ({
      id: backupOf(snapshot),
      createdAt: new Date(startOf(backupOf(snapshot))).toISOString(),
      environment: tagValue(snapshot, "environment"),
      cluster: tagValue(snapshot, "cluster"),
      scheduled: snapshot.tags.includes("scheduled"),
    }));
  }

  /** @throws Error when the backup is missing, or lacks one of its archives */
  async open(id: string): Promise<Backup & Contents> {
    return this.openAmong(await this.snapshots(), id);
  }

  /** Reads and checks all data in the repository, and that every backup is complete. */
  async verify(): Promise<void> {
    await this.restic.run(["check", "--no-lock", "--read-data"]);
    const snapshots = await this.snapshots();
    const ofVolumes: Snapshot[] = [];
    for (const environment of environmentsOf(snapshots)) {
      const { restic } = await this.volumesOf(environment);
      await restic.run(["check", "--no-lock", "--read-data"]);
      ofVolumes.push(...(await snapshotsIn(restic)));
    }
    for (const id of snapshots.filter(isContents).map(backupOf)) {
      for (const { file, snapshot } of archivesOf((await this.openAmong(snapshots, id)).manifest)) {
        if (!snapshot || ofVolumes.some((each) => each.id.startsWith(snapshot))) continue;
        throw new Error(`backup ${id} in ${this.location} is damaged: ${file} is missing`);
      }
    }
  }

  /** A destination for one new backup. */
  destination(): Destination {
    return new RepositoryDestination(this.restic);
  }

  /**
   * Deletes the scheduled backups of one cluster that the retention does not keep, and the remains of crashed backups.
   * Incomplete backups take no complete one's place. Other clusters' backups stay, so a rebuilt cluster cannot displace the backups that it is to be restored from.
   * @returns the ids of the deleted backups
   */
  async applyRetention(cluster: string, retention: Retention): Promise<string[]> {
    const rules = Object.entries(retention).flatMap(([unit, count]) => (count ? [`--keep-${unit}=${count}`] : []));
    if (rules.length === 0) return [];
    const filter = [droverTag, contentsTag, "scheduled", `cluster=${cluster}`].join(",");
    const args = ["forget", "--dry-run", "--no-lock", "--json", "--group-by=host", "--tag", filter, ...rules];
    type Group = { host: string; keep: Snapshot[] | null; remove: Snapshot[] | null };
    // A backup whose contents are not listed would look like one that has crashed.
    const snapshots = await snapshotsIn(this.restic, true);
    const groups = (JSON.parse((await this.restic.run(args)) || "[]") as Group[] | null) ?? [];
    const kept = (isIncomplete: boolean) =>
      groups
        .flatMap(({ host, keep }) => (host.endsWith(incompleteSuffix) === isIncomplete && keep) || [])
        .map(backupOf);
    const [oldestComplete = ""] = kept(false).sort();
    const outlived = kept(true).filter((id) => startOf(id) < startOf(oldestComplete));
    const expired = [...groups.flatMap(({ remove }) => remove ?? []).map(backupOf), ...outlived];
    const complete = new Set(snapshots.filter(isContents).map(backupOf));
    const isUnwanted = (id: string) => expired.includes(id) || (!complete.has(id) && isExpired(id));
    const own = snapshots.filter((snapshot) => tagValue(snapshot, "cluster") === cluster);
    await this.removeAll(snapshots, environmentsOf(own), isUnwanted);
    return expired;
  }

  /** Deletes one backup and frees its space. */
  async remove(id: string): Promise<void> {
    const own = (await this.snapshots()).filter((snapshot) => backupOf(snapshot) === id);
    if (own.length === 0) throw this.unknownBackup(id);
    await this.removeAll(own, environmentsOf(own), (other) => other === id);
  }

  private async removeAll(
    snapshots: readonly Snapshot[],
    environments: readonly string[],
    isUnwanted: (id: string) => boolean,
  ): Promise<void> {
    const removeFrom = async (restic: Restic, candidates: readonly Snapshot[]) => {
      const unwanted = candidates.filter((snapshot) => isUnwanted(backupOf(snapshot)));
      if (unwanted.length > 0) await forget(restic, unwanted);
    };
    await removeFrom(this.restic, snapshots);
    for (const environment of environments) {
      const { restic } = await this.volumesOf(environment);
      await removeFrom(restic, await snapshotsIn(restic));
    }
  }

  private async volumesOf(environment: string): Promise<VolumeRepository> {
    if (!/^\w[\w.-]*$/.test(environment)) {
      throw new Error(`${this.location} is damaged: ${JSON.stringify(environment)} is not an environment`);
    }
    this.masterKey ??= this.restic.masterKey("--no-lock");
    return new VolumeRepository(this.restic.options, await this.masterKey, environment);
  }

  private snapshots(): Promise<Snapshot[]> {
    return snapshotsIn(this.restic);
  }

  private unknownBackup(id: string): Error {
    return new Error(`${this.location} has no backup ${id}. List them with: drover backups`);
  }

  private async openAmong(snapshots: readonly Snapshot[], id: string): Promise<Backup & Contents> {
    const where = `backup ${id} in ${this.location}`;
    const own = snapshots.filter((snapshot) => backupOf(snapshot) === id);
    if (!own.some(isContents)) throw this.unknownBackup(id);
    const dump = (file: string): string[] => {
      const snapshot = own.find(({ paths }) => paths.includes(`/${file}`));
      if (!snapshot) throw new Error(`${where} is damaged: ${file} is missing`);
      return ["dump", "--no-lock", snapshot.id, `/${file}`];
    };
    const contents = parseContents(JSON.parse(await this.restic.run(dump(contentsFile))), where);
    const all = archivesOf(contents.manifest);
    for (const { file } of all.filter(({ snapshot }) => !snapshot)) dump(file);
    const volumes = () => this.volumesOf(contents.manifest.environment);
    async function* tarOf(snapshot: string): AsyncGenerator<Buffer> {
      yield* (await volumes()).restic.stream(["dump", "--no-lock", snapshot, "/"]);
    }
    const read = ({ file, snapshot }: Archive): Readable =>
      snapshot ? Readable.from(tarOf(snapshot), { objectMode: false }) : this.restic.stream(dump(file));
    const verify = async (archives: readonly Archive[] = all): Promise<void> => {
      for (const archive of archives) {
        let bytes = 0;
        for await (const chunk of read(archive)) bytes += (chunk as Buffer).length;
        // restic checks each chunk of a snapshot, whose size is that of its files.
        if (!archive.snapshot && bytes !== archive.bytes) {
          throw new Error(`${where} is damaged: ${archive.file} has ${bytes} bytes instead of ${archive.bytes}`);
        }
      }
    };
    return { ...contents, encrypted: true, read, verify, volumes };
  }
}

/** A rebuilt cluster's backups compete with its predecessor's for this long. */
const ambiguousMs = 7 * 24 * 3_600_000;

/**
 * The newest backup of an environment, or of the repository's only environment.
 * @throws Error when that is ambiguous: a rebuilt cluster backs itself up while it is still empty
 */
export function newestBackup(backups: readonly ListedBackup[], environment: string, location: string): ListedBackup {
  const own = backups.filter((backup) => backup.environment === environment);
  const candidates = own.length > 0 ? own : backups;
  const newest = candidates.at(-1);
  if (!newest) throw new Error(`${location} has no backups`);
  const byCluster = [...new Map(candidates.map((backup) => [backup.cluster, backup])).values()];
  const rivals = byCluster.filter(
    (backup) => backup.environment !== newest.environment || startOf(newest.id) - startOf(backup.id) < ambiguousMs,
  );
  if (rivals.length === 1) return newest;
  const choices = rivals.map(
    ({ id, environment, cluster }) => `  --backup ${id}  (${environment}, cluster ${cluster})`,
  );
  throw new Error(
    [`${location} has backups of ${rivals.length} clusters. Choose one; the newest of each is:`, ...choices].join("\n"),
  );
}
