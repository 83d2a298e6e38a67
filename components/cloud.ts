import type * as pulumi from "@pulumi/pulumi";
import type { PlannedPool, PlannedSlave } from "../stacks/environment";
import type { ConfigPart } from "../templates/machine/config";
import type { BuildRecord } from "./build-record";
import type { Bastion, CloudParts, CoreMachine, Machine } from "./machines/machine";
import type { PoolGuards } from "./machines/pool-guards";
import type { UserData } from "./machines/user-data";
import type { PlannedVolume } from "./storage/declared-volumes";

/** The slaves of all pools. */
export interface Slaves {
  /** The slaves that are resources of their own. Members of scale sets are not listed. */
  machines: readonly (Machine & PlannedSlave)[];
  /** The configured number. */
  number: number;
  /** Changes when slaves are added, removed or replaced. */
  instances: readonly pulumi.Output<string>[];
}

/** What the state knows about a pool. */
export interface RecordedPool {
  exists: Promise<boolean>;
  /** Set while the pool has the model of release 0.2.0, whose agents have it as an attribute. */
  revision: pulumi.Output<string | undefined>;
}

/** What a cloud needs for pools whose slaves it creates by itself, and that are not among `Slaves.machines`. */
export interface ScaleSetSupport {
  guards: PoolGuards;
  /** The secret files with which a new member fetches its configuration. */
  fetchKeys: pulumi.Output<ConfigPart>;
  /** Updates a pool's running members, and publishes their configuration for new ones. */
  configure(pool: PlannedPool, added: CloudParts, recorded: RecordedPool): pulumi.Resource;
}

/** The load balancer, which is the cluster's only public endpoint. */
export interface PublicEndpoint {
  /** The address that users connect to. */
  address: pulumi.Input<string>;
  httpPort: number;
  httpsPort: number;
  /** Changes when the load balancer is replaced. */
  instance: pulumi.Output<string>;
}

/**
 * What every cloud provides. Call the methods in this order: `publish`, `coreMachines`, `createLoadBalancer`, `blockVolume`,
 * `slaves`.
 */
export interface Cloud extends pulumi.Resource {
  /** DNS resolvers for names outside the cluster. */
  readonly resolvers: readonly string[];
  /** Whether slaves get the names and addresses that the environment plans, so that DNS can list them in advance. */
  readonly plansSlaves: boolean;
  /** Why the core of a running cluster cannot be resized on this cloud; undefined if it can. */
  readonly coreFixedBy?: string;
  /** What must exist before machines pull the published images. Default: the images are copied over SSH. */
  readonly pullAfter?: readonly pulumi.Resource[];
  /** Makes locally built images available to machines, and returns their references there. */
  publish(build: BuildRecord, images: readonly string[]): BuildRecord;
  bastion(userData: UserData): Bastion | undefined;
  coreMachines(userData: UserData): CoreMachine[];
  /** Creates a declared block volume, which the volume driver finds by name. */
  blockVolume(volume: PlannedVolume): void;
  createLoadBalancer(core: readonly CoreMachine[]): PublicEndpoint;
  slaves(userData: UserData, scaleSets: ScaleSetSupport): Slaves;
}
