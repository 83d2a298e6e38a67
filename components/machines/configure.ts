import type { SshTarget } from "@drover/lib/ssh/connection";
import type * as pulumi from "@pulumi/pulumi";
import { type Identity, MachineConfig } from "../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { replicatedVolume } from "../storage/gluster-options";
import type { Bastion, Machine, Parts } from "./machine";
import { sshTarget } from "./ssh-target";

/** What is needed to connect to any machine. */
export interface Access {
  environment: Environment;
  identity: Identity;
  bastion: Bastion | undefined;
}

/** A machine with its configuration. */
export interface Configured {
  ssh: pulumi.Output<SshTarget>;
  /** Exists once the machine has its files, units and images. */
  config: MachineConfig;
}

/**
 * Gives a machine its configuration over SSH, and updates it in place.
 * @param core for a slave, whose health gate asks the core
 */
export function configureMachine(
  machine: Machine | Bastion,
  { environment, identity, bastion, parts, core }: Access & { parts: Parts; core?: pulumi.Output<SshTarget[]> },
  opts: pulumi.CustomResourceOptions,
): Configured {
  const role = "role" in machine ? machine.role : "bastion";
  const ssh = sshTarget(environment.name, machine, identity, role === "bastion" ? undefined : bastion);
  const inputs = {
    role,
    machine: ssh,
    machineId: machine.instance,
    parts,
    core,
    volume: role === "core" ? replicatedVolume(environment) : undefined,
    bootLog: cloudFacts(environment).bootLog(environment.name, machine.hostname),
  } as const;
  return { ssh, config: new MachineConfig(`${machine.hostname}-config`, inputs, opts) };
}
