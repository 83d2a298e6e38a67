/** The response to `GET /volumes`. Each slave's volume driver reports the whole cluster's volumes. */
export interface VolumeReport {
  volumes: ReportedVolume[];
  snapshots: ReportedSnapshot[];
  /** The shared volume as this slave sees it; absent if it is not configured or is unresponsive. */
  shared?: SharedVolumeState;
}

/** A block volume. */
export interface ReportedVolume {
  name: string;
  sizeGb: number;
  fs: string;
  encrypted: boolean;
  /** The cloud may attach it only to slaves in this zone. */
  zone?: string;
  /** ISO 8601. */
  createdAt?: string;
  /** The slave that holds the write lease, and since when (ISO 8601). */
  holder?: { slave: string; since: string };
}

export interface ReportedSnapshot {
  name: string;
  /** The source volume; undefined if the cloud no longer records it. */
  volume?: string;
  sizeGb: number;
  /** ISO 8601. */
  createdAt?: string;
}

export interface SharedVolumeState {
  sizeGb: number;
  usedGb: number;
  /** The configured replica count. */
  copies: number;
  /** The number of replicas that this slave can reach. */
  reached: number;
}
