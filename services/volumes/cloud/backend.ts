import { type FileSystem, fileSystems } from "@drover/lib/block-volume";

/** A volume to create. */
export interface VolumeSpec {
  name: string;
  sizeGb: number;
  fs: FileSystem;
  /** One of the cloud's volume types. Default: the cloud's choice. */
  type?: string;
  encrypted: boolean;
  /** The snapshot to create the volume from. */
  snapshot?: string;
}

/** The file system that a volume was formatted with, or `started` while its first format is unfinished. */
export type FormatRecord = FileSystem | "started";

/** Reads a stored record. Unknown text counts as formatted with `fs`, so that it never permits a format. */
export function parseFormatRecord(text: string | undefined, fs: FileSystem): FormatRecord | undefined {
  if (text === undefined || text === "started") return text;
  return fileSystems.find((known) => known === text) ?? fs;
}

/** A volume as its cloud describes it. */
export interface CloudVolume {
  name: string;
  /** The cloud's own id. */
  id: string;
  sizeGb: number;
  /** What a blank volume is formatted with. */
  fs: FileSystem;
  /** Undefined for a new volume, and for one that only earlier releases have mounted. */
  formatted?: FormatRecord;
  type?: string;
  zone?: string;
  encrypted: boolean;
  /** ISO 8601. */
  createdAt?: string;
  /** The cloud's ids of the servers that it is attached to. More than one is an error state. */
  attachedTo: readonly string[];
}

/** A snapshot as its cloud describes it. */
export interface CloudSnapshot {
  name: string;
  /** The source volume; undefined if the cloud no longer knows it. */
  volume?: string;
  sizeGb: number;
  /** ISO 8601. */
  createdAt?: string;
}

/**
 * One cloud's block storage, as seen from one slave. It finds only the volumes that Drover created for this cluster.
 * Every method has a timeout, and throws a CloudError that names the volume, slave, call and request.
 */
export interface Backend {
  /** The cloud's id of this slave. */
  readonly server: string;
  /** Validates without calling the cloud. @throws BadRequest when it cannot create such a volume */
  check(spec: VolumeSpec): void;
  find(name: string): Promise<CloudVolume | undefined>;
  list(): Promise<CloudVolume[]>;
  /** Creates a volume whose name is not taken. Resolves when it can be attached. */
  create(spec: VolumeSpec): Promise<CloudVolume>;
  /** Removes a volume that is attached nowhere. */
  remove(volume: CloudVolume): Promise<void>;
  /** Attaches the volume to this slave unless it already is. @returns the path of its block device, which exists */
  attach(volume: CloudVolume): Promise<string>;
  /** Called after mounting. The loop backend then ties the attachment to the mount. */
  mounted?(device: string): Promise<void>;
  /** Stores the format record with the volume, so that both are deleted together. */
  recordFormat(volume: CloudVolume, formatted: FormatRecord): Promise<void>;
  /** Makes the kernel read the size of an attached device again, where it does not notice growth by itself. */
  refreshSize?(device: string): Promise<void>;
  /** Detaches from a server that no longer uses the device. It succeeds if the volume is not attached. */
  detach(volume: CloudVolume, server: string): Promise<void>;
  /**
   * Detaches, by force if need be, from a server that may be dead or still writing. It cannot write afterwards.
   * @param mustHold throws if the volume's lease is lost. Call it after any wait, because the server may have it again
   */
  forceDetach(volume: CloudVolume, server: string, mustHold: () => void): Promise<void>;
  /** Grows the volume. If it is attached here, the device has the new size afterwards. */
  grow(volume: CloudVolume, sizeGb: number): Promise<void>;
  /** Takes a snapshot. @throws CloudError when the name is taken */
  snapshot(volume: CloudVolume, name: string): Promise<void>;
  snapshots(): Promise<CloudSnapshot[]>;
  removeSnapshot(name: string): Promise<void>;
}
