import type * as pulumi from "@pulumi/pulumi";
import type { PlannedCore, PlannedMachine } from "../../stacks/environment";
import type { ConfigPart } from "../../templates/machine/config";

/** What a cloud adds to a machine's configuration. */
export interface CloudParts {
  parts?: readonly pulumi.Input<ConfigPart>[];
  /** An external DNS resolver, used until the cluster's own respond. Default: none. */
  fallbackResolver?: string;
  /** Possible paths of the data disk, which do not depend on the order of disks. Default: no disk. */
  dataDisk?: pulumi.Input<readonly string[]>;
  /** Variables for a slave's volume driver. */
  volumesEnv?: pulumi.Input<Readonly<Record<string, string>>>;
  /** More attributes for a slave's agent. */
  attributes?: pulumi.Input<Readonly<Record<string, string>>>;
  /** Whether the machine is somebody else's, whose logins and package sources stay as they are. */
  isExisting?: boolean;
}

/** A machine that a cloud creates. */
export interface Machine extends PlannedMachine {
  added?: CloudParts;
  /** The cloud's instance id, which changes when the machine is replaced. */
  instance: pulumi.Output<string>;
}

export interface CoreMachine extends Machine, PlannedCore {
  role: "core";
  /** For `deletedWith`: whatever is on the machine is deleted with it. */
  resource: pulumi.Resource;
}

/** The SSH jump host, on clouds where machines have no public address. */
export interface Bastion {
  hostname: string;
  address: pulumi.Output<string>;
  instance: pulumi.Output<string>;
}

/** A machine's configuration. Units are restarted in its order. */
export type Parts = pulumi.Input<ConfigPart>[];
