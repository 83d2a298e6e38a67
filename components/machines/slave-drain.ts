import * as pulumi from "@pulumi/pulumi";
import { rollingPlan } from "../../plugins/drover/drain/drain-queue";
import { Drain, RollingUpdate } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import type { Slaves } from "../cloud";
import type { Access } from "./configure";
import type { CoreHost } from "./core-host";
import { sshTarget } from "./ssh-target";

/** Records how slaves are recreated. Each slave's `Drain` enforces it. */
export function rollingUpdate(environment: Environment, opts: pulumi.CustomResourceOptions): RollingUpdate {
  return new RollingUpdate("slaves", rollingPlan(environment), opts);
}

/**
 * Drains each slave before it is deleted: Pulumi deletes a machine's dependents first. Nothing is drained when the
 * whole cluster is deleted. Members of scale sets drain themselves.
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
