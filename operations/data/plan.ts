/** A Docker volume, cloud disk or existing server that will hold data. */
export interface PlannedDisk {
  /** The type and the name of its Pulumi resource. */
  type: string;
  name: string;
  /** Inputs whose change replaces it with an empty one. */
  fixed: Record<string, string | string[]>;
  /** A disk cannot shrink. */
  size?: { input: string; gb: number };
}

/** The storage and workloads that will exist after an update, derived from the environment alone. */
export interface DataPlan {
  disks: PlannedDisk[];
  sharedVolumes: string[];
  /** Absolute ids, including those of the members of groups. */
  apps: string[];
  /** The apps that have persistent volumes. */
  statefulApps: string[];
  groups: string[];
  jobs: string[];
}

/** A resource of `pulumi stack export`. No secret is needed. */
export interface RecordedResource {
  urn: string;
  type: string;
  protect?: boolean;
  retainOnDelete?: boolean;
  inputs?: Record<string, unknown>;
  outputs?: Record<string, unknown>;
}
