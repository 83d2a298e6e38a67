import type { Manifest, SavedBlockVolume, SavedPersistentVolume } from "@drover/lib/backup/contents";
import type { MarathonAccess } from "@drover/lib/marathon/client";
import type { InstanceVolumes } from "@drover/lib/marathon/types";
import type { AskChronos } from "@drover/lib/remote/chronos";
import type { Definitions } from "./definitions";
import type { JournalStore } from "./journal";

/** The backup that is restored. */
export interface RestoreSource {
  manifest: Manifest;
  definitions: Definitions;
  secretsKey?: string;
}

/** The cluster that is restored. */
export interface RestoreTarget extends MarathonAccess {
  chronos: AskChronos;
  journal: JournalStore;
  secretsKey?: string;
  /** The apps, groups and jobs in Pulumi's state. */
  declared: Definitions;
  hasSharedVolume: boolean;
  /** Whether the backup was taken from this very cluster, rather than from an earlier one. */
  isOrigin: boolean;
  /** Those of the named block volumes that may hold data. */
  usedBlockVolumes(names: readonly string[]): Promise<string[]>;
  /** Why the volume cannot be written now, if there is a reason. */
  blockVolumeProblem(volume: SavedBlockVolume): Promise<string | undefined>;
  /** Creates the volume if it is missing, and replaces all its files. */
  restoreBlockVolume(volume: SavedBlockVolume): Promise<void>;
  /** Replaces all files of the corresponding volume of an instance without a task. */
  restorePersistentVolume(volume: SavedPersistentVolume, owner: InstanceVolumes): Promise<void>;
  /** The existing files that {@link restoreSharedVolume} would overwrite with other content. */
  overwrittenSharedFiles(): Promise<string[]>;
  /** Overwrites the files that are in the backup, and keeps the others. */
  restoreSharedVolume(): Promise<void>;
}
