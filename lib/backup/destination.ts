import type { Readable } from "node:stream";
import type { Contents } from "./contents";
import type { ResticJob } from "./slave-restic";

/** What a repository lists about a backup. */
export interface BackupLabel {
  id: string;
  environment: string;
  cluster: string;
  /** Taken by the cluster's backup service. Retention applies only to these. */
  scheduled: boolean;
}

/** The tags of a backup's restic snapshots. */
export function tagsOf({ id, environment, cluster, scheduled }: BackupLabel): string[] {
  const kind = scheduled ? "scheduled" : "manual";
  return ["drover", `backup=${id}`, `environment=${environment}`, `cluster=${cluster}`, kind];
}

/** Where one backup is written. Nothing counts as a backup until `commit` succeeds. */
export interface Destination {
  encrypted: boolean;
  /** Checks the destination, and creates it if it is missing. */
  prepare(): Promise<void>;
  /**
   * Stores a tar archive.
   * @returns its file name in the backup, and the bytes that the destination did not have yet
   */
  write(label: BackupLabel, name: string, tar: Readable): Promise<{ file: string; addedBytes: number }>;
  /** Runs restic on a slave, which adds a snapshot of a volume's files. Only repositories have it. @throws NeedsTar */
  runOnSlave?(label: BackupLabel, job: ResticJob): Promise<void>;
  commit(label: BackupLabel, contents: Contents): Promise<void>;
  /** Removes what a failed backup wrote. */
  discard(): Promise<void>;
}

/** Replaces the operating system's message for a full disk. */
export function explainFullDisk(error: Error, location: string): Error {
  if (!/ENOSPC|EDQUOT|no space left on device|disk quota exceeded/i.test(error.message)) return error;
  return new Error(`the disk of ${location} is full. Free some space, or choose another location.`, { cause: error });
}
