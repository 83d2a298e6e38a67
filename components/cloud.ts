import type * as pulumi from "@pulumi/pulumi";
import type { LocalSetUp } from "./local-setup";
import type { Bastion, CoreMachine, Machine } from "./machines/machine";
import type { PoolGuards } from "./machines/pool-guards";
import type { MachineSecret } from "./machines/secrets";
import type { UserData } from "./machines/user-data";
import type { PlannedVolume } from "./storage/declared-volumes";

/** The slaves of all pools. */
export interface Slaves {
  /** Those that the cloud makes one by one; members of a scale set come and go without the program. */
  machines: readonly Machine[];
  /** How many there are to be. */
  number: number;
  /** Changes when slaves were made again or there are more or fewer. */
  instances: readonly pulumi.Output<string>[];
  /** Where the cloud upgrades slaves itself: the values of the `drover_revision` attribute that upgraded agents have. */
  revisions?: readonly pulumi.Output<string>[];
  /** What the cloud adds to the secrets of `machines`. */
  secrets?: readonly MachineSecret[];
}

/** The one place that users reach from outside. */
export interface FrontDoor {
  /** Address that a user's machine connects to. */
  address: pulumi.Input<string>;
  httpPort: number;
  httpsPort: number;
  /** Changes when the front door was made again. */
  instance: pulumi.Output<string>;
}

/** What every cloud can do. Order: images, core machines, the front door in front of them, block volumes, then slaves. */
export interface Cloud extends pulumi.Resource {
  /** Resolvers that machines of this cloud can ask for names outside the cluster. */
  readonly resolvers: readonly string[];
  /** True when slave number n has the name and address that the environment plans, and so may be in DNS. */
  readonly plansSlaves: boolean;
  /** Why a running cluster cannot get more core machines here, or fewer. Default: it can. */
  readonly coreFixedBy?: string;
  /** What must exist before core machines pull the published images. Default: the images are copied over SSH. */
  readonly pullAfter?: readonly pulumi.Resource[];
  /** Brings images that were built on this computer to where machines get them, and gives the references they have there. */
  publish(local: LocalSetUp, images: readonly string[]): LocalSetUp;
  bastion(userData: UserData): Bastion | undefined;
  coreMachines(userData: UserData): CoreMachine[];
  /** Makes a declared block volume so that the volume driver of the slaves finds it by its name. */
  blockVolume(volume: PlannedVolume): void;
  frontDoor(core: readonly CoreMachine[]): FrontDoor;
  /** @param guards for pools whose slaves are not among `Slaves.machines` */
  slaves(userData: UserData, guards: PoolGuards): Slaves;
}
