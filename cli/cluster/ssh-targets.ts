import { join } from "node:path";
import { hostKeyAlias, knownHosts } from "../../components/machines/ssh-options";
import type { SshTarget } from "../../operations/ssh/connection";
import { root } from "../host/paths";
import type { Outputs } from "../pulumi/stack";

/** What SSH needs to know of a machine. */
export interface Login {
  hostname: string;
  address: string;
  /** The cloud's id of this very instance. */
  instance: string;
}

/** A machine, as the project's own SSH client reaches it. */
export function sshTarget(stack: string, { ssh, bastion }: Outputs, machine: Login): SshTarget {
  const target = ({ hostname, address, instance }: Login) => ({
    hostname,
    address,
    user: ssh.user,
    privateKey: ssh.privateKey,
    hostKeyAlias: hostKeyAlias(hostname, instance),
    stack,
    knownHostsFile: join(root, knownHosts(stack)),
  });
  return { ...target(machine), ...(bastion && { bastion: target(bastion) }) };
}

export function coreTargets(stack: string, outputs: Outputs): SshTarget[] {
  return outputs.machines.filter(({ role }) => role === "core").map((machine) => sshTarget(stack, outputs, machine));
}
