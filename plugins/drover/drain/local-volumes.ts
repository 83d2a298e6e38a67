import type { Dial } from "@drover/lib/http/ask";
import type { Member } from "../ready/checks";
import { AgentWatch } from "./agent-watch";
import type { MesosOperator } from "./mesos-operator";

/** In the environment of Pulumi: the machine that `drover replace` was given, which has said what is lost with it. */
export const replacedMachineVariable = "DROVER_REPLACED_MACHINE";

/**
 * Persistent volumes cannot leave their slave: when it is gone, their apps begin anew elsewhere, empty.
 * @throws Error when a slave that is alive has some; those of a dead one are lost already
 */
export async function refuseToLoseVolumes(dial: Dial, mesos: MesosOperator, slave: Member): Promise<void> {
  const { hostname } = slave;
  const volumes = (await mesos.agentOf(slave))?.volumes ?? [];
  if (volumes.length === 0 || !(await new AgentWatch(dial, mesos, slave).isAlive())) return;
  throw new Error(
    `${hostname} was left as it is, since its persistent volumes would be lost with all that is on them: ${volumes.join(", ")}. Take the change back, or save their data and then either give them up (\`drover replace ${hostname}\`, for a slave that is to stay) or set drover:policy.confirmRemoval to true for this update, which holds for all slaves`,
  );
}
