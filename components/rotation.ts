import type * as pulumi from "@pulumi/pulumi";
import { MachineTrust, RotationDone } from "../plugins/drover/sdk/resources";
import { cloudFacts } from "../stacks/clouds";
import type { Slaves } from "./cloud";
import type { Core } from "./cluster-steps";
import type { Declaration } from "./declaration";
import { sshTarget } from "./machines/ssh-target";

/**
 * Installs the current SSH keys and CA certificates on the machines, and records the rotation step once everything has
 * applied it. Before the first rotation, user data has them. These resources wait for the cluster, so they are not its children.
 * @param everything the cluster and its apps; called once the program has declared them all
 */
export function finishRotationStep(
  { environment, prefix, checked }: Declaration,
  { identity, bastion, machines }: Core,
  slaves: Slaves,
  everything: () => pulumi.Resource[],
): void {
  const { name, rotation, readyTimeoutSeconds } = environment;
  if (rotation === 0) return;
  const installed = [...(bastion ? [bastion] : []), ...machines, ...slaves.machines].map(
    (machine) =>
      new MachineTrust(`${prefix}${machine.hostname}-trust`, {
        machine: sshTarget(name, machine, identity, machine === bastion ? undefined : bastion),
        authorizedKeys: identity.authorizedKeys,
        authorities: identity.authorities,
        bootLog: cloudFacts(environment).bootLog(name, machine.hostname),
        timeoutSeconds: readyTimeoutSeconds,
      }),
  );
  const dependsOn = checked.then(() => [...everything(), ...installed]);
  new RotationDone(`${prefix}rotation`, { rotation }, { dependsOn });
}
