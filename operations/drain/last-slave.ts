import type { Member } from "../ready/checks";
import type { MesosOperator } from "./mesos-operator";

/**
 * @param staying the other slaves that there are to be, without those that this update makes again
 * @throws Error when the slave is the last that takes tasks because one of those was drained by hand
 */
export async function assertNotLastActiveSlave(mesos: MesosOperator, slave: Member, staying: readonly Member[]) {
  const active = await mesos.activeAgents();
  if (active.size !== 1 || !active.has(slave.address)) return;
  for (const other of staying) {
    if (!(await mesos.agentOf(other))?.isDeactivated) continue;
    throw new Error(
      `${slave.hostname} was left as it is, since no other slave takes tasks: \`drover undrain ${other.hostname}\` first`,
    );
  }
}
