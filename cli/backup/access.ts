import type { MachineAccess } from "@drover/lib/backup/machine-access";
import { memberInstance } from "@drover/lib/ssh/known-hosts";
import { coreTargets, sshTarget } from "../cluster/ssh-targets";
import type { Outputs } from "../pulumi/state";

/** SSH access to all machines of a cluster, from the host. */
export function machineAccess(stack: string, outputs: Outputs): MachineAccess {
  return {
    core: coreTargets(stack, outputs),
    slave({ hostname, address, agentId }) {
      const listed = outputs.machines.find((machine) => machine.address === address);
      return sshTarget(stack, outputs, listed ?? { hostname, address, instance: memberInstance(agentId) });
    },
  };
}
