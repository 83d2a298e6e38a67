import * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { childName } from "../../plugins/drover/sdk/names";
import { adminUser } from "../../templates/machine/ssh";
import { type Access, type Configured, configureMachine } from "./configure";
import type { CoreMachine, Parts } from "./machine";
import { sshOptions } from "./ssh-target";

/** A core machine, with its SSH and Docker connections. */
export interface CoreHost extends Configured {
  machine: CoreMachine;
  /** The machine's Docker engine. */
  docker: docker.Provider;
}

/**
 * Configures a core machine, and connects to its Docker engine.
 * @param after what must exist before it fetches its images
 */
export function connectToCoreMachine(
  machine: CoreMachine,
  args: Access & { parts: Parts; after: readonly pulumi.Resource[] },
  opts: pulumi.CustomResourceOptions,
): CoreHost {
  const { environment, identity, bastion, after } = args;
  const { ssh, config } = configureMachine(machine, args, { ...opts, dependsOn: [...after] });
  const engine = new docker.Provider(
    childName(opts, machine.hostname),
    {
      host: `ssh://${adminUser}@${machine.address}:22`,
      sshOpts: sshOptions(environment, machine, identity, bastion),
      disableDockerDaemonCheck: true,
    },
    { ...opts, dependsOn: config },
  );
  return { machine, docker: engine, ssh, config };
}
