import { existsSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { Readable } from "node:stream";
import { retry } from "@drover/lib/poll";
import { isExpired, startOf } from "./backup-id";
import { type Archive, archivesOf, type Backup, type Contents, parseContents } from "./contents";
import type { BackupLabel, Destination } from "./destination";
import { assertEmptyFolder } from "./folder";
import { displayLocation, Restic, ResticError, type ResticOptions } from "./restic";

// A backup is a set of restic snapshots with the same `backup=<id>` tag: one for each volume's archive, and last of all
// one for its contents. Snapshots without Drover's tag are never touched.

const droverTag = "drover";
const contentsTag = "contents";
const contentsFile = "contents.json";

/** Pruning locks the repository exclusively. */
const lockWait = { timeoutMs: 10 * 60_000, intervalMs: 5_000 };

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
const isLocked = (error: unknown): boolean => error instanceof ResticError && error.isLocked;
const isContents = ({ tags }: Snapshot): boolean => tags.includes(contentsTag);

function tagsOf({ id, environment, cluster, scheduled }: BackupLabel): string[] {
  const kind = scheduled ? "scheduled" : "manual";
  return [droverTag, `backup=${id}`, `environment=${environment}`, `cluster=${cluster}`, kind];
}

/** Whether a folder has, or had, a restic repository. */
export function isRepositoryFolder(folder: string): boolean {
  return ["keys", "snapshots", "index"].filter((name) => existsSync(join(folder, name))).length >= 2;
}

/** Encrypted, deduplicated backups in a restic repository. Reading never writes to it. */
export class Repository {
  readonly location: string;
  private readonly restic: Restic;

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
    for (const snapshot of snapshots.filter(isContents)) await this.openAmong(snapshots, backupOf(snapshot));
  }

  /** A destination for one new backup. */
  destination(): Destination {
    let started: string | undefined;
    const store = (label: BackupLabel, file: string, data: Readable, more: string[] = []) => {
      started = label.id;
      return this.store([...tagsOf(label), ...more], label.environment, file, data);
    };
    return {
      encrypted: true,
      prepare: () => this.prepare(),
      write: async (label, name, tar) => ({ file: `${name}.tar`, addedBytes: await store(label, `${name}.tar`, tar) }),
      commit: async (label, contents) => {
        await store(label, contentsFile, Readable.from([JSON.stringify(contents)]), [contentsTag]);
      },
      discard: async () => {
        if (started === undefined) return;
        const own = (await this.snapshots()).filter((snapshot) => backupOf(snapshot) === started);
        // Repacking needs free space, which may be what the backup lacked.
        await this.forget(own, ["--max-repack-size", "0"]);
      },
    };
  }

  /**
   * Deletes the scheduled backups of one cluster that the retention does not keep, and the remains of crashed backups.
   * Other clusters' backups stay, so a rebuilt cluster cannot displace the backups that it is to be restored from.
   * @returns the ids of the deleted backups
   */
  async applyRetention(cluster: string, retention: Retention): Promise<string[]> {
    const rules = Object.entries(retention).flatMap(([unit, count]) => (count ? [`--keep-${unit}=${count}`] : []));
    if (rules.length === 0) return [];
    const filter = [droverTag, contentsTag, "scheduled", `cluster=${cluster}`].join(",");
    const args = ["forget", "--dry-run", "--no-lock", "--json", "--group-by=", "--tag", filter, ...rules];
    const groups = JSON.parse((await this.restic.run(args)) || "[]") as { remove: Snapshot[] | null }[] | null;
    const expired = (groups ?? []).flatMap(({ remove }) => remove ?? []).map(backupOf);
    const snapshots = await this.snapshots();
    const complete = new Set(snapshots.filter(isContents).map(backupOf));
    const isUnwanted = (id: string) => expired.includes(id) || (!complete.has(id) && isExpired(id));
    const unwanted = snapshots.filter((snapshot) => isUnwanted(backupOf(snapshot)));
    if (unwanted.length > 0) await this.forget(unwanted);
    return expired;
  }

  /** Deletes one backup and frees its space. */
  async remove(id: string): Promise<void> {
    const own = (await this.snapshots()).filter((snapshot) => backupOf(snapshot) === id);
    if (own.length === 0) throw this.unknownBackup(id);
    await this.forget(own);
  }

  /** Checks the structure first: a new backup would otherwise refer to data that a damaged repository has lost. */
  private async prepare(): Promise<void> {
    if (!(await this.exists())) await this.restic.run(["init"]);
    await this.restic.run(["check", "--no-lock"]);
  }

  /** Waits while the repository is locked exclusively. */
  private async exists(): Promise<boolean> {
    const { location } = this.restic.options;
    if (isAbsolute(location) && !isRepositoryFolder(location)) {
      assertEmptyFolder(location);
      return false;
    }
    try {
      await retry(() => this.assertUnlocked(), { ...lockWait, retryIf: isLocked });
      return true;
    } catch (error) {
      // `restic init` would accept a folder that has lost its configuration, and add a second, unrelated key.
      if (error instanceof ResticError && error.isMissingRepository && !isAbsolute(location)) return false;
      throw error;
    }
  }

  private async assertUnlocked(): Promise<void> {
    try {
      await this.restic.run(["cat", "config"]);
    } catch (error) {
      if (isLocked(error)) await this.removeStaleLocks();
      throw error;
    }
  }

  /** restic removes only the locks of processes that have exited, or have not renewed them for 30 minutes. */
  private async removeStaleLocks(): Promise<void> {
    await this.restic.run(["unlock"]);
  }

  /** @returns the bytes that were new to the repository, before compression */
  private async store(tags: readonly string[], host: string, file: string, data: Readable): Promise<number> {
    const args = ["backup", "--json", "--quiet", "--stdin", "--stdin-filename", file, "--host", host];
    const output = await this.restic.run([...args, "--tag", tags.join(",")], data);
    return Number(/"data_added":(\d+)/.exec(output)?.[1] ?? 0);
  }

  /** Contents go first, so that an interruption cannot leave a listed backup without its archives. */
  private async forget(snapshots: readonly Snapshot[], pruneOptions: readonly string[] = []): Promise<void> {
    await this.removeStaleLocks();
    for (const part of [snapshots.filter(isContents), snapshots.filter((snapshot) => !isContents(snapshot))]) {
      if (part.length > 0) await this.restic.run(["forget", ...part.map(({ id }) => id)]);
    }
    await this.restic.run(["prune", ...pruneOptions]);
  }

  private async snapshots(): Promise<Snapshot[]> {
    const { location } = this.restic.options;
    // A configured folder is empty until its first backup.
    if (isAbsolute(location) && existsSync(location) && !isRepositoryFolder(location)) return [];
    const listed = JSON.parse(await this.restic.run(["snapshots", "--no-lock", "--json", "--tag", droverTag]));
    return ((listed ?? []) as Snapshot[])
      .filter((snapshot) => !Number.isNaN(startOf(backupOf(snapshot))))
      .sort((a, b) => startOf(backupOf(a)) - startOf(backupOf(b)) || Date.parse(a.time) - Date.parse(b.time));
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
    for (const { file } of all) dump(file);
    const read = ({ file }: Archive): Readable => this.restic.stream(dump(file));
    const verify = async (archives: readonly Archive[] = all): Promise<void> => {
      for (const archive of archives) {
        let bytes = 0;
        for await (const chunk of read(archive)) bytes += (chunk as Buffer).length;
        if (bytes !== archive.bytes) {
          throw new Error(`${where} is damaged: ${archive.file} has ${bytes} bytes instead of ${archive.bytes}`);
        }
      }
    };
    return { ...contents, encrypted: true, read, verify };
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
