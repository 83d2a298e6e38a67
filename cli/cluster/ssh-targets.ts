import { join } from "node:path";
import { readyTimeout } from "@drover/lib/ready-timeout";
import type { SshTarget } from "@drover/lib/ssh/connection";
import { hostKeyAlias } from "@drover/lib/ssh/known-hosts";
import { useReadyTimeout } from "@drover/lib/ssh/timeouts";
import { knownHosts } from "../../components/machines/ssh-options";
import { root } from "../host/paths";
import { stackEnvironment } from "../pulumi/stack";
import type { Outputs } from "../pulumi/state";

/** What SSH needs to identify a machine. */
export interface Login {
  hostname: string;
  address: string;
  /** The cloud's id of the instance. */
  instance: string;
}

/** A machine as a target for Drover's SSH client. */
export function sshTarget(stack: string, { ssh, bastion }: Outputs, machine: Login): SshTarget {
  useTimeoutOf(stack);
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

let timedStack: string | undefined;

/** A missing or invalid environment file must not stop a command that needs only the state, so it keeps the default. */
export function useTimeoutOf(stack: string): void {
  if (timedStack === stack) return;
  timedStack = stack;
  try {
    useReadyTimeout(stackEnvironment(stack).readyTimeoutSeconds);
  } catch {
    useReadyTimeout(readyTimeout.defaultSeconds);
  }
}
