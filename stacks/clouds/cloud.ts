/** What a slave offers to Mesos; the agent detects what is not given. */
export interface Offered {
  cpus?: number;
  memoryMb?: number;
  diskMb?: number;
}

/** What an environment declares of a block volume that a cloud may refuse. */
export interface WantedVolume {
  sizeGb: number;
  type?: string;
  zone?: string;
}

/** Why a cloud cannot make a declared block volume. */
export interface VolumeProblem {
  key: keyof WantedVolume;
  /** What is allowed instead. */
  allowed: string;
}

/** Block storage of a cloud, as services/volumes on its slaves uses it. */
export interface VolumeFacts {
  /** The driver's backend. */
  backend: string;
  /** What the driver's container sees of disks: options of `docker run`. */
  options: readonly string[];
  /** The type of a volume that is declared without one; undefined where the cloud chooses. */
  defaultType(zone: string | undefined): string | undefined;
  /** Undefined when the cloud can make the volume. */
  problem(volume: WantedVolume): VolumeProblem | undefined;
}

/** What is known of a cloud without asking it, given its section of the environment. */
export interface CloudFacts {
  /** Pulumi's plugin beside docker's, which core machines of every cloud need. */
  plugin?: { name: string; version: string };
  /** Whether `npm run up` previews before it changes anything, unless the environment says so. */
  previewsFirst: boolean;
  /** All machines are on the user's own computer: services ask each other for no password unless the environment says so. */
  isOneComputer?: true;
  /** It takes slaves away without the program, so that they have to tell Mesos themselves. */
  slavesDrainThemselves?: true;
  /** The Pulumi type of a machine. */
  machineType: string;
  /** The space that the shared volume leaves free on a data disk, unless the environment sets it. Default: a share of the disk. */
  diskReserveGb?: number;
  /** What a slave offers unless the environment says so. */
  slaveOffers: Offered;
  /** Zones that machines are spread over; none where the cloud's scheduler chooses. Default: `drover:zones`. */
  zones?: readonly string[];
  /** Where machines are that were there before, by name. Default: the environment's subnet gives each its address. */
  addresses?: Readonly<Record<string, string>>;
  /** The command that shows how a machine boots, to whom it does not let in yet. */
  bootLog(stack: string, hostname: string): string;
  volumes: VolumeFacts;
}

/** Disks of a cloud appear and go while the volume driver's container runs. */
export const comingDisks = ["--volume=/dev:/dev", "--device-cgroup-rule=b *:* rwm", "--cap-add=SYS_RESOURCE"];

/** Why a volume cannot be in the zone that it names. */
export function zoneProblem({ zone }: WantedVolume, zones: readonly string[]): VolumeProblem | undefined {
  if (zone === undefined || zones.includes(zone)) return undefined;
  return { key: "zone", allowed: zones.length > 0 ? `one of ${zones.join(", ")}` : "left out; there are no zones" };
}
