import * as pulumi from "@pulumi/pulumi";
import { MachineFiles } from "../../plugins/drover/sdk/resources";
import { cloudFacts } from "../../stacks/clouds";
import { renderDelivery, type SecretFiles } from "../../templates/cloud-init/secret-files";
import type { Access } from "./core-host";
import type { Machine } from "./machine";
import { sshTarget } from "./ssh-target";

/**
 * Secret files for every machine of a role. Changing their content leaves user data unchanged; changing names or units
 * does not.
 */
export interface MachineSecret extends Omit<SecretFiles, "files"> {
  files: pulumi.Input<SecretFiles["files"]>;
}

/** All secret files, by role. */
export type MachineSecrets = Readonly<Record<Machine["role"], readonly MachineSecret[]>>;

/** A script that installs the files, for machines that the cloud creates by itself. */
export function deliveryScript(secrets: readonly MachineSecret[]): pulumi.Output<string> {
  return pulumi.secret([...secrets]).apply(renderDelivery);
}

/** Copies secret files to machines over SSH. They are deleted with their machine. */
export function copySecrets(
  machines: readonly Machine[],
  secrets: readonly MachineSecret[],
  { environment, identity, bastion }: Access,
  opts: pulumi.CustomResourceOptions,
): MachineFiles[] {
  if (secrets.length === 0) return [];
  return machines.map(
    (machine) =>
      new MachineFiles(
        `${machine.hostname}-secrets`,
        {
          machine: sshTarget(environment.name, machine, identity, bastion),
          machineId: machine.instance,
          secrets: pulumi.secret([...secrets]),
          bootLog: cloudFacts(environment).bootLog(environment.name, machine.hostname),
          timeoutSeconds: environment.readyTimeoutSeconds,
        },
        opts,
      ),
  );
}
