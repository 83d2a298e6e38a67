import type * as pulumi from "@pulumi/pulumi";
import type { PlannedCore, PlannedMachine } from "../../stacks/environment";

/** A machine that a cloud creates. */
export interface Machine extends PlannedMachine {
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
