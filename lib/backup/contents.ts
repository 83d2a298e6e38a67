import type { Readable } from "node:stream";
import * as z from "zod";
import { fileSystems, volumeNamePattern } from "../block-volume";
import type { ResticJob } from "./slave-restic";

/**
 * Format 1 was a folder with copies of ZooKeeper trees. Format 2 has the definitions that the APIs return. In format 3,
 * volumes can be restic snapshots of their files.
 */
export const backupFormat = 3;

/** The saved files of a volume: a tar archive with numeric owners, or a snapshot in the repository of volumes. */
const archiveSchema = z.object({
  file: z.string().regex(/^[\w][\w.-]*$/),
  bytes: z.number(),
  snapshot: z
    .string()
    .regex(/^[0-9a-f]{8,64}$/)
    .optional(),
});

const persistentVolumeSchema = archiveSchema.extend({
  app: z.string(),
  /** Numbers the app's instances in this backup, from 1. */
  instance: z.int().min(1),
  instanceId: z.string(),
  /** The volume's `containerPath`. */
  path: z.string(),
  /** The instance had no task, so its data may be older than that of the others. */
  idle: z.boolean(),
  /** Files changed during every attempt to read them, so they may not match each other. */
  changing: z.boolean().optional(),
});

const blockVolumeSchema = archiveSchema.extend({
  name: z.string().regex(volumeNamePattern),
  sizeGb: z.number(),
  fs: z.enum(fileSystems),
  encrypted: z.boolean(),
});

export const manifestSchema = z.object({
  format: z.number(),
  /** Unique within a repository, for example `20260301-020000-a1b2`. */
  id: z.string(),
  environment: z.string(),
  /** Distinguishes a cluster from an earlier or later one of the same environment. Empty in format 1. */
  cluster: z.string(),
  /** When the backup began, in ISO 8601. */
  createdAt: z.string(),
  /** Includes the registry's images. */
  sharedVolume: archiveSchema.optional(),
  blockVolumes: z.array(blockVolumeSchema),
  persistentVolumes: z.array(persistentVolumeSchema).optional(),
  /** Data that the cluster had and the backup does not. */
  notSaved: z.array(z.object({ what: z.string(), why: z.string() })),
  /** It lacks data that a backup normally has. */
  incomplete: z.boolean().optional(),
});

export const definitionsSchema = z.object({
  /** The root group, from one `GET /v2/groups` that embeds all groups, apps and pods. */
  marathon: z.record(z.string(), z.unknown()),
  /** From one `GET /v1/scheduler/jobs`. */
  jobs: z.array(z.record(z.string(), z.unknown())),
  /** The key ring that opens their sealed secrets. Absent when the cluster has none. */
  secretsKey: z.string().optional(),
});

const savedProjectSchema = z.object({
  /** The version of Drover that operated the cluster. */
  release: z.string(),
  /** The state's backend, unless it is the project's own. It has no credentials. */
  backend: z.string().optional(),
  /** `droverProjectId` in Pulumi.yaml. */
  id: z.string().optional(),
  /** The id of the Docker engine that runs the machines, on `cloud: docker`. */
  engine: z.string().optional(),
  /** Paths are relative to the project, unless a setting has an absolute one or one that starts with `~/`. */
  files: z.array(z.object({ path: z.string(), mode: z.number(), base64: z.string() })),
  omitted: z.array(z.object({ path: z.string(), why: z.string() })),
});

export const savedStateSchema = z.object({
  /** When the state was exported, in ISO 8601. A scheduled backup has the state of the last `drover up`. */
  savedAt: z.string(),
  /** Text of `stacks/Pulumi.<environment>.yaml`. */
  environmentFile: z.string(),
  /** Output of `pulumi stack export`, with its secrets still encrypted. It includes the SSH key. */
  deployment: z.string(),
  /** Decrypts the secrets of both. Absent with another secrets provider. */
  passphrase: z.string().optional(),
  /** Text of the file of pinned SSH host keys. */
  knownHosts: z.string(),
  /** Releases up to 0.2.0 omit it. */
  project: savedProjectSchema.optional(),
});

/** What a backup has and lacks. It holds no secrets. */
export type Manifest = z.infer<typeof manifestSchema>;
export type Archive = z.infer<typeof archiveSchema>;
export type SavedBlockVolume = z.infer<typeof blockVolumeSchema>;
export type SavedPersistentVolume = z.infer<typeof persistentVolumeSchema>;
export type Definitions = z.infer<typeof definitionsSchema>;

export type SavedProject = z.infer<typeof savedProjectSchema>;

/** What a new computer needs to operate the cluster. */
export type SavedState = z.infer<typeof savedStateSchema>;

/** Everything in a backup except the volumes' archives. It is written last, so a backup without it does not exist. */
export interface Contents {
  manifest: Manifest;
  definitions: Definitions;
  state?: SavedState;
}

/** Runs restic on the repository of volumes, here or on a slave. */
export interface SnapshotSource {
  restic: { run(args: readonly string[]): Promise<string>; stream(args: readonly string[]): Readable };
  /** @throws NeedsTar */
  runOnSlave(job: ResticJob): Promise<void>;
}

interface Archives {
  manifest: Manifest;
  encrypted: boolean;
  /** Streams an uncompressed tar archive, whose names start with {@link rootOf}. It fails if the data is damaged. */
  read(archive: Archive): Readable;
  /** The repository with the archives that have a `snapshot`. */
  volumes?(): Promise<SnapshotSource>;
  /**
   * Reads archives to their end, so that damage is found before anything is overwritten.
   * @param archives default: all
   */
  verify(archives?: readonly Archive[]): Promise<void>;
}

/** An opened backup. One of format 1 has `legacyFolder`, with ZooKeeper trees, instead of definitions. */
export type Backup = Archives &
  ((Contents & { legacyFolder?: undefined }) | { legacyFolder: string; definitions?: undefined; state?: undefined });

/** All archives of a backup. */
export function archivesOf({ sharedVolume, blockVolumes, persistentVolumes = [] }: Manifest): Archive[] {
  return [...(sharedVolume ? [sharedVolume] : []), ...blockVolumes, ...persistentVolumes];
}

/** The name of the volume's root directory in the archive's tar stream. */
export function rootOf({ snapshot }: Archive): "." | "volume" {
  return snapshot ? "volume" : ".";
}

/** @throws Error when a newer release wrote the backup */
export function assertKnownFormat(manifest: unknown, where: string): void {
  const format = (manifest as { format?: unknown } | null | undefined)?.format;
  if (typeof format === "number" && format > backupFormat) {
    throw new Error(
      `${where} has backup format ${format}, and this release reads formats up to ${backupFormat}. Upgrade Drover.`,
    );
  }
}

const contentsSchema = z.object({
  manifest: manifestSchema,
  definitions: definitionsSchema,
  state: savedStateSchema.optional(),
});

/** @param where names the backup in errors */
export function parseContents(raw: unknown, where: string): Contents {
  assertKnownFormat((raw as Partial<Contents> | null)?.manifest, where);
  const parsed = contentsSchema.safeParse(raw);
  if (!parsed.success) throw new Error(`${where} is damaged: ${z.prettifyError(parsed.error)}`);
  return parsed.data;
}
