import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { hostKeyAlias } from "@drover/lib/ssh/known-hosts";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment } from "../../stacks/environment";
import { adminUser } from "../../templates/machine/ssh";
import type { Bastion, Machine } from "./machine";
import { keyFile, knownHosts, sshArgs, sshFolder } from "./ssh-options";

/** Writes the private key for OpenSSH on every run, so that a new checkout with a remote backend works. */
function writeKey(stack: string, key: string): string {
  const file = keyFile(stack);
  if (!existsSync(file) || readFileSync(file, "utf8") !== key) {
    mkdirSync(sshFolder, { recursive: true, mode: 0o700 });
    writeFileSync(file, key, { mode: 0o600 });
    chmodSync(file, 0o600);
  }
  return file;
}

/** How the drover provider reaches a machine. */
export function sshTarget(
  stack: string,
  machine: Machine | Bastion,
  identity: Identity,
  bastion: Bastion | undefined,
): pulumi.Output<SshTarget> {
  return pulumi
    .all([machine.address, machine.instance, identity.sshPrivateKey, bastion?.address, bastion?.instance])
    .apply(([machineAddress, instance, privateKey, jumpAddress, jumpInstance]) => {
      const target = (hostname: string, address: string, id: string): SshTarget => ({
        hostname,
        stack,
        address,
        user: adminUser,
        privateKey,
        hostKeyAlias: hostKeyAlias(hostname, id),
        knownHostsFile: knownHosts(stack),
      });
      const jump =
        bastion && jumpAddress && jumpInstance ? target(bastion.hostname, jumpAddress, jumpInstance) : undefined;
      return { ...target(machine.hostname, machineAddress, instance), ...(jump && { bastion: jump }) };
    });
}

/** The `ssh` options for a machine's Docker provider. */
export function sshOptions(
  { name: stack, readyTimeoutSeconds }: Environment,
  machine: Machine,
  identity: Identity,
  bastion: Bastion | undefined,
): pulumi.Output<string[]> {
  return pulumi
    .all([machine.instance, identity.sshPrivateKey, bastion?.address, bastion?.instance])
    .apply(([instance, privateKey, jumpAddress, jumpInstance]) => {
      // The options have only the key's path, not the key.
      const key = writeKey(stack, privateKey);
      const jump =
        bastion && jumpAddress && jumpInstance
          ? { hostname: bastion.hostname, address: jumpAddress, instance: jumpInstance }
          : undefined;
      return sshArgs({ key, stack, hostname: machine.hostname, instance, jump, readyTimeoutSeconds });
    });
}
