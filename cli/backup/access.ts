import { createHash } from "node:crypto";
import type { ClusterAccess } from "../../operations/backup/access";
import { coreTargets, sshTarget } from "../cluster/ssh-targets";
import type { Outputs } from "../pulumi/stack";

/** SSH access to all machines of a cluster, from the host. */
export function clusterAccess(stack: string, outputs: Outputs): ClusterAccess {
  return {
    core: coreTargets(stack, outputs),
    slave({ hostname, address, agentId }) {
      const listed = outputs.machines.find((machine) => machine.address === address);
      // Members of a scale set are not in the outputs. A reimaged one has a new agent id, and so gets a new pin.
      const instance = createHash("sha256").update(agentId).digest("hex");
      return sshTarget(stack, outputs, listed ?? { hostname, address, instance });
    },
  };
}
