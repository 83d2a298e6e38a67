import { type FileSystem, fileSystems } from "@drover/lib/block-volume";

/** A volume that is to be made. */
export interface VolumeSpec {
  name: string;
  sizeGb: number;
  fs: FileSystem;
  /** One of the cloud's volume types; the cloud's default where it is missing. */
  type?: string;
  encrypted: boolean;
  /** Name of the snapshot that the volume begins as. */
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
  encrypted: boolean;
  /** ISO 8601. */
  createdAt?: string;
  /** The cloud's ids of the servers it is attached to; more than one only while something is wrong. */
  attachedTo: readonly string[];
}

/** What a volume held at one time. */
export interface CloudSnapshot {
  name: string;
  /** Of which volume; undefined where the cloud does not know any more. */
  volume?: string;
  sizeGb: number;
  /** ISO 8601. */
  createdAt?: string;
}

/**
 * Block storage of one cloud, seen from one slave. Only volumes that Drover made, for this cluster, are ever found.
 * Every method ends within a time limit of its own and throws a CloudError that names volume, slave, call and request.
 */
export interface Backend {
  /** What the cloud calls this slave. */
  readonly server: string;
  /** @throws BadRequest when this cloud cannot make such a volume; nothing is asked of the cloud */
  check(spec: VolumeSpec): void;
  find(name: string): Promise<CloudVolume | undefined>;
  list(): Promise<CloudVolume[]>;
  /** Makes the volume; one of that name must not be there. Resolves when it can be attached. */
  create(spec: VolumeSpec): Promise<CloudVolume>;
  /** Removes a volume that is attached nowhere. */
  remove(volume: CloudVolume): Promise<void>;
  /** Attaches to this slave, where it may be already, and gives the path of the block device, which is there. */
  attach(volume: CloudVolume): Promise<string>;
  /** Told that the device is mounted now; the loop backend lets the kernel end the attachment with the mount then. */
  mounted?(device: string): Promise<void>;
  /** Stores the format record with the volume, so that both are deleted together. */
  recordFormat(volume: CloudVolume, formatted: FormatRecord): Promise<void>;
  /** Makes the kernel read the size of an attached device again, where it does not notice growth by itself. */
  refreshSize?(device: string): Promise<void>;
  /** Detaches from a server where nothing uses the device any more. None attached is no error. */
  detach(volume: CloudVolume, server: string): Promise<void>;
  /** Detaches from a server that may be dead, cut off or still writing; afterwards it can write no more. */
  forceDetach(volume: CloudVolume, server: string): Promise<void>;
  /** Makes the volume larger. Where it is attached here, the device has the new size afterwards. */
  grow(volume: CloudVolume, sizeGb: number): Promise<void>;
  /** Keeps the present content under a name; @throws CloudError when that name is taken */
  snapshot(volume: CloudVolume, name: string): Promise<void>;
  snapshots(): Promise<CloudSnapshot[]>;
  removeSnapshot(name: string): Promise<void>;
}
