import * as pulumi from "@pulumi/pulumi";
import { rollingPlan } from "../../operations/drain/rolling-update";
import { Drain, RollingUpdate } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { Slaves } from "../cloud";
import type { Access, CoreHost } from "./core-host";
import { sshTarget } from "./ssh-target";

/** Records how slaves are recreated. Each slave's `Drain` enforces it. */
export function rollingUpdate(environment: Environment, opts: pulumi.CustomResourceOptions): RollingUpdate {
  return new RollingUpdate("slaves", rollingPlan(environment), opts);
}

/**
 * Has each slave that goes emptied first: Pulumi removes what depends on a machine before the machine. When the identity
 * goes, all of the cluster does, and there is nowhere to move anything. Members of a scale set go without the program.
 */
export function drainSlaves(
  { machines }: Slaves,
  hosts: readonly CoreHost[],
  { environment, identity, bastion }: Access,
  opts: pulumi.CustomResourceOptions,
): void {
  for (const machine of machines) {
    new Drain(
      `${machine.hostname}-drain`,
      {
        core: pulumi.all(hosts.map(({ ssh }) => ssh)),
        slave: sshTarget(environment.name, machine, identity, bastion),
        machineId: machine.instance,
        timeoutSeconds: environment.drainTimeoutSeconds,
      },
      { ...opts, deletedWith: identity },
    );
  }
}
