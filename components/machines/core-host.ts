import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { SshTarget } from "../../operations/ssh/connection";
import { childName } from "../../plugins/drover/sdk/names";
import { type Identity, MachineReady } from "../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../stacks/clouds";
import type { Environment } from "../../stacks/environment";
import { adminUser } from "../../templates/cloud-init/user-data";
import type { Bastion, CoreMachine } from "./machine";
import { sshOptions, sshTarget } from "./ssh-target";

/** A core machine, with its SSH and Docker connections. */
export interface CoreHost {
  machine: CoreMachine;
  /** The machine's Docker engine. */
  docker: docker.Provider;
  ssh: pulumi.Output<SshTarget>;
  /** Exists once SSH and Docker respond. */
  ready: MachineReady;
}

/** What is needed to connect to any machine. */
export interface Access {
  environment: Environment;
  identity: Identity;
  bastion: Bastion | undefined;
}

export interface CoreHostArgs extends Access {
  /** Images that must be on the machine before any service starts. */
  images: string[];
  /** If set, the machine pulls the images from their registry once these resources exist. */
  pullAfter?: readonly pulumi.Resource[];
}

/** Connects to a core machine once it is ready. */
export function connectToCoreMachine(
  machine: CoreMachine,
  { environment, identity, bastion, images, pullAfter }: CoreHostArgs,
  opts: pulumi.CustomResourceOptions,
): CoreHost {
  const ssh = sshTarget(environment.name, machine, identity, bastion);
  const ready = new MachineReady(
    `ready-${machine.hostname}`,
    {
      machine: ssh,
      machineId: machine.instance,
      images,
      pull: pullAfter && true,
      bootLog: cloudFacts(environment).bootLog(environment.name, machine.hostname),
      timeoutSeconds: environment.readyTimeoutSeconds,
    },
    pullAfter ? pulumi.mergeOptions(opts, { dependsOn: [...pullAfter] }) : opts,
  );
  const engine = new docker.Provider(
    childName(opts, machine.hostname),
    {
      host: `ssh://${adminUser}@${machine.address}:22`,
      sshOpts: sshOptions(environment.name, machine, identity, bastion),
      disableDockerDaemonCheck: true,
    },
    { ...opts, dependsOn: ready },
  );
  return { machine, docker: engine, ssh, ready };
}
