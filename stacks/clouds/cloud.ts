/** What a slave offers to Mesos; the agent detects what is not given. */
export interface Offered {
  cpus?: number;
  memoryMb?: number;
  diskMb?: number;
}

/** The settings of a declared block volume that a cloud may reject. */
export interface WantedVolume {
  sizeGb: number;
  type?: string;
  zone?: string;
}

/** Why a cloud cannot create a declared block volume. */
export interface VolumeProblem {
  key: keyof WantedVolume;
  /** What is allowed instead. */
  allowed: string;
}

/** Block storage of a cloud, as services/volumes on its slaves uses it. */
export interface VolumeFacts {
  /** The driver's backend. */
  backend: string;
  /** The `docker run` options that give the driver access to disks. */
  options: readonly string[];
  /** The type of a volume that is declared without one; undefined where the cloud chooses. */
  defaultType(zone: string | undefined): string | undefined;
  /** A volume that a task creates can be attached only in its first slave's zone. */
  staysInZone?: boolean;
  /** The cloud deletes no volume that has a snapshot. */
  snapshotsPreventDeletion?: true;
  /** Undefined if the cloud can create the volume. */
  problem(volume: WantedVolume): VolumeProblem | undefined;
}

/** What is known about a cloud without querying it. */
export interface CloudFacts {
  /** Its Pulumi plugin. Every cloud also needs Docker's, for the core services. */
  plugin?: { name: string; version: string };
  /** The default of `drover:policy.previewFirst`. */
  previewsFirst: boolean;
  /** All machines run on the host, so internal authentication is off by default. */
  isSingleHost?: true;
  /** The cloud deletes slaves by itself, so they must drain themselves. */
  slavesDrainThemselves?: true;
  /** The Pulumi type of a machine. */
  machineType: string;
  /** The space that the shared volume leaves free on a data disk, unless the environment sets it. Default: a share of the disk. */
  diskReserveGb?: number;
  /** The default resources of a slave. */
  slaveOffers: Offered;
  /** Zones that machines are spread over; none where the cloud's scheduler chooses. Default: `drover:zones`. */
  zones?: readonly string[];
  /** The addresses of existing servers, by name. Default: addresses are assigned from the subnet. */
  addresses?: Readonly<Record<string, string>>;
  /** The command that shows a machine's boot log before SSH works. */
  bootLog(stack: string, hostname: string): string;
  volumes: VolumeFacts;
}

/** Disks are attached and detached while the volume driver's container runs. */
export const comingDisks = ["--volume=/dev:/dev", "--device-cgroup-rule=b *:* rwm", "--cap-add=SYS_RESOURCE"];

/** Why a volume cannot be in the zone that it names. */
export function zoneProblem({ zone }: WantedVolume, zones: readonly string[]): VolumeProblem | undefined {
  if (zone === undefined || zones.includes(zone)) return undefined;
  return { key: "zone", allowed: zones.length > 0 ? `one of ${zones.join(", ")}` : "omitted; there are no zones" };
}
